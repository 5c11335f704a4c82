#!/bin/sh
# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# blog db|web|install: runs MariaDB, runs WordPress, or creates its tables.
set -e
case $1 in
db)
    mkdir -p /run/mysqld
    [ -d /data/mysql ] || mariadb-install-db --user=root --datadir=/data --innodb-log-file-size=8M > /dev/null
    mkdir -p /data/blog
    exec mariadbd --user=root --datadir=/data --innodb-log-file-size=8M --skip-grant-tables --skip-name-resolve
    ;;
web)
    cat > /etc/wordpress/config-default.php << 'END'
<?php
const DB_HOST = 'db', DB_NAME = 'blog', DB_USER = 'root', DB_PASSWORD = '';
const WP_HTTP_BLOCK_EXTERNAL = true, DISABLE_WP_CRON = true;
END
    printf 'ServerName blog\nDocumentRoot /usr/share/wordpress\n' > /etc/apache2/sites-enabled/000-default.conf
    # shellcheck source=/dev/null
    . /etc/apache2/envvars
    mkdir -p "$APACHE_RUN_DIR"
    rm -f "$APACHE_PID_FILE"
    exec apache2 -DFOREGROUND
    ;;
install)
    curl -fso /dev/null -d 'weblog_title=blog&user_name=admin&admin_email=admin@example.com' 'localhost/wp-admin/install.php?step=2'
    ;;
esac
