# Each form of a variable. S is set, E is empty, U is not set.
services:
  web:
    image: "nginx:${TAG-1.27}"
    scale: ${SCALE:-2}
    tty: ${TTY:-true}
    cpus: "${CPUS:-0.5}"
    ports: ["${PORT:-8080}:80"]
    hostname: ${U}
    command: [sh, -c, "echo $$HOME $${NOT} ${S}"]
    environment:
      PLAIN: $S-${S}-$E.
      DEFAULT: "${S:-x} ${E:-x} ${U:-x}"
      DEFAULT_UNSET: "${S-x} ${E-x} ${U-x}"
      IF_SET: "${S+x} ${E+x} ${U+x}"
      IF_NOT_EMPTY: "${S:+x} ${E:+x} ${U:+x}"
      REQUIRED: "${S:?not seen} ${E?not seen}"
      NESTED: "${U:-${E:-${S}}}d"
      JSON: '${U:-{"x":{"y":1}}}'
      SIGNS: "${U:-a:-b} ${U:-a?b} ${U-+}"
      NO_VARIABLE: "$1 a$ $ $- 5$"
      DOTENV: $QUOTED|$SINGLE|$HASH|$LATER
    labels: ["$S=$S"]
