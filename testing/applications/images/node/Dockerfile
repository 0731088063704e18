FROM shop.test/root:12
CMD ["node"]
