ARG BASE
FROM ${BASE}
ENV container=docker PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
COPY entry.sh /usr/local/sbin/lab-entry
COPY cpu_time.py /usr/local/sbin/lab-cpu-time
# Units that make no sense in a container are masked; the machine id and the ssh host keys are each host's own.
RUN chmod 0755 /usr/local/sbin/lab-entry \
 && systemctl mask dev-hugepages.mount sys-fs-fuse-connections.mount sys-kernel-config.mount sys-kernel-debug.mount \
        sys-kernel-tracing.mount systemd-logind.service systemd-udevd.service systemd-udev-trigger.service \
        systemd-remount-fs.service systemd-modules-load.service getty.target console-getty.service haproxy.service \
 && systemctl enable docker.service ssh.service \
 && rm -f /etc/ssh/ssh_host_* \
 && mkdir -p /etc/systemd/system/ssh.service.d \
 && printf '[Service]\nExecStartPre=\nExecStartPre=/usr/bin/ssh-keygen -A\nExecStartPre=/usr/sbin/sshd -t\n' > /etc/systemd/system/ssh.service.d/keys.conf \
 && : > /etc/machine-id
STOPSIGNAL SIGRTMIN+3
CMD ["/usr/local/sbin/lab-entry"]
