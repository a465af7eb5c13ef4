namespace Holdfast.Agent.Resources.Postgres.Server;

/// <summary>The file work of a start and a promotion, in <c>sh</c> because a .NET process starts too slowly.</summary>
internal static class ServerScripts
{
    /// <summary>
    /// Arguments: data directory, copy ID, socket directory, optional second one, server command. A power failure can
    /// leave an empty lock file, which PostgreSQL refuses; it judges any other by its shared memory. Placeholders above
    /// the newest real history would be taken for the latest timeline.
    /// </summary>
    public const string Start = $$"""
        umask 077; cd -- "$1" || exit
        grep -qsF -- "$2" {{MemberRequest.MarkerFile}} || { echo "FATAL:  $1 no longer holds this member's copy"; exit 1; }
        sockets="\"$3\""; [ -w "$4" ] && sockets="$sockets,\"$4\""
        shift 4
        [ -s postmaster.pid ] || rm -f postmaster.pid
        for file in $(ls -r pg_wal/*.history 2>/dev/null); do [ -s "$file" ] && break; rm "$file"; done
        : >standby.signal || exit
        exec "$@" -c "unix_socket_directories=$sockets"
        """;

    /// <summary>
    /// Arguments: data directory, timeline, psql command. PostgreSQL takes the first number that has no history file,
    /// so empty placeholders stand in for the timelines that this standby never saw. They stay, because other standbys
    /// fetch the history of every number.
    /// </summary>
    public const string Promote = """
        umask 077; cd -- "$1/pg_wal" || exit
        claimed=$2; shift 2
        [ -e "$(printf %08X "$claimed").history" ] && { echo "timeline $claimed exists already"; exit 1; }
        for file in $(printf '%08X.history ' $(seq 2 "$claimed") | sed 's/[^ ]* $//'); do : >>"$file" || exit; done
        exec "$@" -c 'SELECT pg_catalog.pg_promote(false)'
        """;
}
