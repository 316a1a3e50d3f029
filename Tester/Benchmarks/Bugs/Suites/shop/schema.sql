CREATE TABLE users (id serial PRIMARY KEY, name text UNIQUE, balance int DEFAULT 0 CHECK (balance >= 0));
CREATE TABLE products (id serial PRIMARY KEY, price int CHECK (price > 0), stock int CHECK (stock >= 0));
CREATE TABLE orders (id serial PRIMARY KEY, buyer int REFERENCES users, product int, count int, total int, state text);
CREATE TABLE reviews (product int REFERENCES products, author int, stars int, PRIMARY KEY (product, author));
