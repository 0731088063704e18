services:
  nginx:
    image: shop.test/nginx:1
    restart: unless-stopped
    ports:
      - "${HTTP_PORT:-8080}:80"
    volumes:
      - ./nginx.conf:/etc/nginx/nginx.conf:ro
      - wordpress:/var/www/html:ro
    depends_on:
      - wordpress

  wordpress:
    image: shop.test/wordpress:fpm
    restart: unless-stopped
    environment:
      WORDPRESS_DB_HOST: db
      WORDPRESS_DB_NAME: wordpress
      WORDPRESS_DB_USER: wordpress
      WORDPRESS_DB_PASSWORD: ${DB_PASSWORD:-example}
      WORDPRESS_CONFIG_EXTRA: "header('X-Release: ${RELEASE:-1}');"
    volumes:
      - wordpress:/var/www/html
    depends_on:
      - db

  db:
    image: shop.test/mariadb:10.11
    restart: unless-stopped
    environment:
      MARIADB_ROOT_PASSWORD: example-root
      MARIADB_DATABASE: wordpress
      MARIADB_USER: wordpress
      MARIADB_PASSWORD: example
    volumes:
      - db:/var/lib/mysql

volumes:
  wordpress:
  db:
