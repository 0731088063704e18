FROM shop.test/root:12
ENV PATH=/usr/lib/postgresql/15/bin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin PGDATA=/var/lib/postgresql/data LANG=C.UTF-8
RUN install -d -o postgres -g postgres -m 700 $PGDATA && install -d -o postgres -g postgres /run/postgresql \
 && mkdir /docker-entrypoint-initdb.d
COPY start /usr/local/bin/
VOLUME /var/lib/postgresql/data
STOPSIGNAL SIGINT
EXPOSE 5432
ENTRYPOINT ["start"]
CMD ["postgres"]
