using Holdfast.Linux.Files;

namespace Holdfast.Agent.Resources.Postgres.Server;

/// <summary>The file work of a start and a promotion, in <c>sh</c> because a .NET process starts too slowly.</summary>
internal static class ServerScripts
{
    /// <summary>
    /// Arguments: data directory, copy ID, two socket directories, program directory, the checkpoint's redo position and
    /// timeline, <c>primary</c> or <c>standby</c>, and the server's options.
    /// </summary>
    /// <remarks>
    /// A power failure can leave an empty lock file, which PostgreSQL refuses; it judges any other by its shared memory.
    /// Placeholders above the newest real history would be taken for the latest timeline. A hot standby never accepts
    /// connections if every snapshot since the checkpoint has too many subtransactions, so a primary that crashed in
    /// that state first completes its own crash recovery.
    /// </remarks>
    public const string Start = $$"""
        umask 077; cd -- "$1" || exit
        grep -qsF -- "$2" {{MemberFiles.Marker}} || { echo "FATAL:  $1 no longer holds this member's copy"; exit 1; }
        sockets="\"$3\""; [ -w "$4" ] && sockets="$sockets,\"$4\""
        bin=$5 redo=$6 timeline=$7 mode=$8; shift 8
        [ -s postmaster.pid ] || rm -f postmaster.pid
        for file in $(ls -r pg_wal/*.history 2>/dev/null); do [ -s "$file" ] && break; rm "$file"; done
        if [ ! -e standby.signal ] && [ -n "$redo" ] &&
            "$bin/pg_waldump" -p pg_wal -r Standby -s "$redo" -t "$timeline" 2>/dev/null |
            awk '/RUNNING_XACTS/ { stuck = /subxid ov/; if (!stuck) exit } END { exit !stuck }'
        then
            "$bin/postgres" --single "$@" template1 </dev/null || exit
        fi
        if [ "$mode" = primary ]; then rm -f standby.signal; else : >standby.signal; fi || exit
        exec "$bin/postgres" "$@" -c "unix_socket_directories=$sockets"
        """;

    /// <summary>Argument: data directory. It overwrites a byte in place, which needs no free space.</summary>
    public const string ProbeDisk = $"""
        umask 077; cd -- "$1" && echo 1<>{MemberFiles.DiskProbe} && echo 1<>pg_wal/{MemberFiles.DiskProbe} &&
            exec sync {MemberFiles.DiskProbe} pg_wal/{MemberFiles.DiskProbe}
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
