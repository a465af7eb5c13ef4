using Holdfast.Contracts.Helpers.Postgres;

namespace Holdfast.Agent.Resources.Postgres.Server;

/// <summary>
/// How low <c>max_connections</c> and its relatives may be at a server's next start. A primary may lower them freely. A
/// standby follows once it has replayed that change. A limit that the role omits stays as it is.
/// </summary>
internal sealed class LimitFloors(Func<CancellationToken, Task<ControlData>> readControl, TimeProvider time)
{
    private const int LeastWalSenders = 10;
    private static readonly TimeSpan ControlLifetime = TimeSpan.FromSeconds(1);

    private (long At, Dictionary<string, int> Limits)? _replayed;

    /// <summary>The value that members need at least.</summary>
    public static int Least(string name) => name == "max_wal_senders" ? LeastWalSenders : 0;

    /// <summary>The limits that the parameters set below the present ones.</summary>
    public static IEnumerable<string> Lowered(
        IReadOnlyDictionary<string, string> parameters,
        IReadOnlyDictionary<string, int> present
    ) =>
        present.Keys.Where(name =>
            PostgresParameters.Number(parameters, name) is { } wanted && Math.Max(wanted, Least(name)) < present[name]
        );

    public static Dictionary<string, int> ForPrimary(
        IReadOnlyDictionary<string, string> parameters,
        IReadOnlyDictionary<string, int> present
    ) => Replace(present, Lowered(parameters, present), _ => 0);

    public async Task<Dictionary<string, int>> ForStandbyAsync(
        IReadOnlyDictionary<string, string> parameters,
        IReadOnlyDictionary<string, int> present,
        CancellationToken cancellationToken
    )
    {
        var lowered = Lowered(parameters, present).ToList();
        if (lowered.Count > 0 && (_replayed is not { } known || time.GetElapsedTime(known.At) >= ControlLifetime))
            _replayed = (time.GetTimestamp(), (await readControl(cancellationToken)).Limits);
        return Replace(present, lowered, name => _replayed!.Value.Limits[name]);
    }

    private static Dictionary<string, int> Replace(
        IReadOnlyDictionary<string, int> present,
        IEnumerable<string> names,
        Func<string, int> floorOf
    )
    {
        var floors = present.ToDictionary();
        foreach (var name in names)
            floors[name] = floorOf(name);
        return floors;
    }
}
