# press-tab.zsh SHELL KEYS…: types each "holdfast KEYS" into an interactive shell, and prints the completed arguments.
zmodload zsh/zpty
shell=$1
shift
work=$(mktemp -d $HOME/tab.XXXXXX)

# It passes completion on to the real command, and records every other call.
cat >$work/holdfast <<END
#!/bin/sh
case \$1 in completion*) exec $(whence -p holdfast) "\$@" ;; esac
echo "\$*" >>$work/lines
END
chmod +x $work/holdfast
export PATH=$work:$PATH TERM=xterm XDG_CONFIG_HOME=$work XDG_DATA_HOME=$work

case $shell in
  bash)
    holdfast completion bash >$work/script
    zpty child bash --rcfile $work/script -i
    ;;
  zsh)
    holdfast completion zsh >$work/_holdfast
    print "fpath=($work \$fpath); autoload -U compinit; compinit -u -D" >$work/.zshrc
    zpty child env ZDOTDIR=$work zsh --no-globalrcs -i
    ;;
  fish)
    mkdir -p $work/fish/{completions,generated_completions}
    holdfast completion fish >$work/fish/completions/holdfast.fish
    zpty child fish -i
    ;;
esac
for keys in "$@"; do zpty -w child "holdfast $keys"; done
zpty -w child exit
zpty -r child >/dev/null
cat $work/lines
