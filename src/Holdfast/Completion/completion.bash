# bash completion for holdfast

_holdfast() {
  local word words=()
  # bash splits --name=value into three words, and replaces only the value.
  for word in "${COMP_WORDS[@]:1:COMP_CWORD}"; do
    [[ $word == = ]] || words+=("$word")
  done
  [[ ${COMP_WORDS[COMP_CWORD]} != = ]] || words+=("")
  COMPREPLY=()
  while IFS=$'\t' read -r word _; do
    COMPREPLY+=("$word")
  done < <("${1/#\~\//$HOME/}" completion-candidates -- "${words[@]}" 2>/dev/null)
}

complete -o default -F _holdfast holdfast
