# Anchors, merged maps, and several documents in a file.
x-common: &common
  restart: always
  environment: &variables {A: common, B: common}
  logging: &logging {driver: json-file}
x-other: &other {restart: "no", user: other}
services:
  one:
    <<: *common
    image: one
  two:
    <<: [*common, *other]
    image: two
    environment: {<<: *variables, B: two}
  three:
    image: three
    logging: *logging
---
services:
  three:
    hostname: three
  four: {image: four}
