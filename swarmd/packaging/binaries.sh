# shellcheck shell=bash
# Reads what native programs and libraries need. Sourced by lay-out and pack.

# Prints Debian's name for the architecture of an ELF file, from its magic number and e_machine.
architecture_of() {
  case $(od -An -v -tx1 -N20 "$1" | tr -d ' \n') in
    7f454c46*3e00) echo amd64 ;;
    7f454c46*b700) echo arm64 ;;
    *) echo "[ERROR] Packages need a JDK for Linux on amd64 or arm64, and $1 is for another platform." >&2; return 1 ;;
  esac
}

kernel_name() { if [ "$1" = arm64 ]; then echo aarch64; else echo x86_64; fi; }

is_native() { [ "$(kernel_name "$1")" = "$(uname -m)" ]; }

# Prints the newest version of glibc whose symbols the binaries in a directory use.
required_glibc() {
  {
    echo GLIBC_2.28 # for renameat2, which SystemCalls looks up at run time
    LC_ALL=C find "$1" -type f \( -name '*.so' -o -perm -u+x \) -exec grep -ahoE 'GLIBC_2\.[0-9]+' {} + || true
  } | cut -d_ -f2 | sort -V | tail -n 1
}
