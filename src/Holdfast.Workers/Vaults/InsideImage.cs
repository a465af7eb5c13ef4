using Holdfast.Blocks.ImageFiles;
using Holdfast.Blocks.State;
using Holdfast.Contracts.Vaults;
using Holdfast.Protection.Restores;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Workers.Vaults;

/// <summary>The choice to use the files inside an image, instead of the image.</summary>
internal sealed record InsideImage(InsideOptions Options)
{
    /// <inheritdoc cref="InsideRequest.HostMount"/>
    public bool HostMount { get; init; }

    /// <inheritdoc cref="InsideRequest.SharesHelper"/>
    public bool SharesHelper { get; init; } = true;

    public static InsideImage? If(bool inside, InsideOptions? options) => inside ? new(options ?? new()) : null;

    public InsideRequest ToRequest(IReadOnlyList<Snapshot> snapshots, IReadOnlyList<string> paths) =>
        new(snapshots[0], paths)
        {
            With = [.. snapshots.Skip(1)],
            LuksKeyFiles = Options.LuksKeyFiles ?? [],
            Image = new(Options.ImageFormat, Options.SectorSize),
            HostMount = HostMount,
            SharesHelper = SharesHelper,
        };

    /// <summary>Opens the image for one command that has locked the vault.</summary>
    /// <param name="paths">What will be read: paths or patterns.</param>
    public async Task<OpenedImage> OpenAsync(
        VaultRepository vault,
        Snapshot snapshot,
        IReadOnlyList<string> paths,
        Action<string> warn,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        List<Snapshot> snapshots = [snapshot];
        foreach (var other in (Options.With ?? []).Select(SnapshotChoice.Parse))
        {
            var filter = SnapshotSelection.Any(time);
            snapshots.Add(await SnapshotFinder.FindAsync(vault, other, filter, new(), warn, cancellationToken));
        }

        var problems = new ProblemLog(time, warn);
        return await OpenedImage.OpenAsync(
            new(vault, problems),
            problems,
            ToRequest(snapshots, paths),
            warn,
            time,
            cancellationToken
        );
    }

    /// <summary>Makes a path absolute, as every path in a snapshot is.</summary>
    public static string Rooted(string path) => "/" + path.TrimStart('/');
}
