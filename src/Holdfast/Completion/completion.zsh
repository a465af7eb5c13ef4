#compdef holdfast

_holdfast() {
  local line word description
  local -a candidates
  for line in ${(f)"$(${(Q)words[1]/#\~\//$HOME/} completion-candidates -- "${(@Q)words[2,CURRENT-1]}" "$PREFIX" 2>/dev/null)"}; do
    word=${line%%$'\t'*} description=${line#*$'\t'}
    candidates+=("${word//:/\\:}${description:+:$description}")
  done
  if (( $#candidates )); then
    _describe holdfast candidates
  else
    compset -P 1 '--*='
    _files
  fi
}

# The file is either loaded from fpath as the function itself, or sourced.
if [[ $funcstack[1] == _holdfast ]]; then
  _holdfast "$@"
else
  compdef _holdfast holdfast
fi
