using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Formatting;

namespace Holdfast.DisasterRecovery;

/// <summary>The first step of a recovery that erases a disk. It reads the plan's snapshots, and changes nothing.</summary>
internal static class SnapshotReadStep
{
    public const string Id = "verify";

    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(10);

    /// <param name="parts">The lasting or listed ID of each snapshot, with the directory in it that the recovery needs.</param>
    public static ScenarioStep For(IReadOnlyList<(string Snapshot, string Path)> parts)
    {
        var names = parts.Select(part => part.Snapshot[..8]).Distinct();
        return new(Id, $"Read and authenticate the data of snapshot {string.Join(", ", names)}", (context, stop) =>
            RunAsync(context, parts, stop)
        );
    }

    private static async Task RunAsync(
        DisasterRecoveryContext context,
        IReadOnlyList<(string Snapshot, string Path)> parts,
        CancellationToken cancellationToken
    )
    {
        var snapshots = await context.SnapshotsAsync(cancellationToken);
        var reader = new SnapshotReader(context.Vault);
        foreach (var (id, path) in parts)
        {
            var snapshot = snapshots.FirstOrDefault(one => one.LastingId == id || one.Id == id)
                ?? throw new HoldfastException(
                    ErrorKind.NotFound,
                    "snapshot.not-found",
                    $"The planned snapshot {id[..8]} is no longer in the vault."
                );
            var reading = reader.ReadAsync(snapshot, path, cancellationToken);

            // The system's timer: progress needs no virtual time, and must not advance it.
            while (
                await Task.WhenAny(reading, Task.Delay(ProgressInterval, TimeProvider.System, CancellationToken.None))
                != reading
            )
                context.Say($"  {SizeText.Format(reader.BytesRead)} read");
            await reading;
        }
    }
}
