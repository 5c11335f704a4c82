CREATE TABLE IF NOT EXISTS orders (id serial, item text);
