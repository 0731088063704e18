# The next version has a migration and another stylesheet.
FROM shop.test/django-app:1
COPY notes notes
