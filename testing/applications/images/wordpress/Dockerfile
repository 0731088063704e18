FROM shop.test/root:12
RUN ln -s /usr/sbin/php-fpm8.2 /usr/local/bin/php-fpm && rm /usr/share/wordpress/wp-config.php
COPY php-fpm.conf /etc/php/8.2/fpm/
COPY wp-config.php /usr/share/wordpress/
COPY start /usr/local/bin/
VOLUME /var/www/html
WORKDIR /var/www/html
STOPSIGNAL SIGQUIT
EXPOSE 9000
ENTRYPOINT ["start"]
CMD ["php-fpm"]
