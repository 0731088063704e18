# What YAML readers disagree on.
services:
  web:
    image: x
    environment:
      a01: yes
      a02: No
      a03: on
      a04: True
      a05: ~
      a06: 0777
      a07: 0o17
      a08: 0x1F
      a09: 0b101
      a10: 0888
      a11: 1_000
      a12: 1.10
      a13: 1000000.0
      a14: 123456.7
      a15: 1e3
      a16: .5
      a17: 1e-7
      a18: 22:22
      a19: 1:30:00
      a20: +5
      a21: -0777
      a22: 12345678901234567890
      a23: 123456789012345678901234
      a24: "1.10"
      a25: '0777'
      a26: !!str 0777
      a27: null
      a29: 1.
      a30: 2024-13
      a31: "2024-01-02"
      a32: "  spaces  "
      a33: "tab\tnew\nline"
      a34: |
        several

        lines
      a35: >-
        folded
        text
      a36: "# no comment"
      a37: "colon: space"
      a38: "é ü 漢 🐳"
      a39: "*star &and !bang %percent @at `tick`"
      a40: "- dash"
      a41: "'single' \"double\""
      a42: "trailing\n\n"
      a43: " leading\nblank"
      a44: "<<"
      a45: "\u0007 \u200b"
      a46: "a\\b"
      a47: "?"
      a48: "-"
      a49: "a:"
      a50: 1__0
      a51: "y"
      a52: "null"
      a53: "{a}"
      a54: "0o8"
      a55: 0b
      a56: 1_
      a57: "=" 
