# .env names the profile debug.
services:
  web: {image: web}
  shell: {image: shell, profiles: [debug, never], depends_on: [web]}
  test: {image: test, profiles: [test], env_file: nowhere.env}
  other: {image: other, depends_on: {test: {condition: service_started, required: false}}}
