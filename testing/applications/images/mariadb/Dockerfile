FROM shop.test/root:12
RUN useradd --system mysql && install -d -o mysql -g mysql /var/lib/mysql /run/mysqld
COPY start /usr/local/bin/
COPY container.cnf /etc/mysql/conf.d/
VOLUME /var/lib/mysql
EXPOSE 3306
ENTRYPOINT ["start"]
CMD ["mariadbd"]
