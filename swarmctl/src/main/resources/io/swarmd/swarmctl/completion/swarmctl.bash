# Completion of swarmctl for bash: source <(swarmctl completion bash)
_swarmctl() {
  local IFS=$'\n'
  # eval expands aliases that contain flags, such as --socket.
  COMPREPLY=($(eval "${COMP_WORDS[0]} __complete --no-descriptions -- \"\${COMP_WORDS[@]:1:COMP_CWORD}\"" 2> /dev/null))
  if [ "${COMPREPLY[0]}" = :files ]; then
    compopt -o filenames 2> /dev/null
    COMPREPLY=($(compgen -f -- "${COMP_WORDS[COMP_CWORD]#=}"))
  elif [[ ${COMPREPLY[0]} == *= ]]; then
    compopt -o nospace 2> /dev/null
  fi
}
complete -F _swarmctl swarmctl
