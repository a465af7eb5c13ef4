using Google.Protobuf;
using Google.Protobuf.Collections;
using Holdfast.Sync.Endpoints;
using Holdfast.Sync.Locking;
using Holdfast.Sync.Model;

namespace Holdfast.Sync.Remote;

/// <summary>What the user chose for both folders of a sync without a cluster. It travels to an ssh server.</summary>
public sealed record FolderSettings
{
    private const int MaxPatterns = 100_000;

    public IReadOnlyList<string> Excludes { get; init; } = [];

    public IReadOnlyList<string> ExcludesIgnoringCase { get; init; } = [];

    public int KeepVersionsDays { get; init; } = EndpointOptions.DefaultKeepVersionsDays;

    /// <summary>Gets whether the folder has a lock guard.</summary>
    public bool Locking { get; init; }

    public EndpointOptions ForEndpoint(string root, Action<string>? warn) =>
        new()
        {
            Root = root,
            OnWarning = problem => warn?.Invoke(problem.Message),
            Excludes = Excludes,
            ExcludesIgnoringCase = ExcludesIgnoringCase,
            KeepVersionsDays = KeepVersionsDays,
        };

    public LockGuardOptions ForLockGuard(string root, Action<string>? warn) =>
        new(root)
        {
            Excludes = Excludes,
            ExcludesIgnoringCase = ExcludesIgnoringCase,
            Warn = warn,
        };

    internal static FolderSettings Decode(Wire.Root root)
    {
        return new()
        {
            Excludes = Patterns(root.Excludes),
            ExcludesIgnoringCase = Patterns(root.ExcludesIgnoringCase),
            KeepVersionsDays = root.KeepVersionsDays,
            Locking = root.Locking,
        };

        static string[] Patterns(RepeatedField<ByteString> patterns) =>
            patterns.Count <= MaxPatterns
                ? [.. patterns.Select(pattern => WireDecoder.Text(pattern, SyncPath.MaxLength))]
                : throw SyncErrors.InvalidData("there are more than 100,000 exclude patterns");
    }

    internal Wire.Root Encode(string path) =>
        new()
        {
            Path = WireEncoder.EncodeText(path),
            Excludes = { Excludes.Select(WireEncoder.EncodeText) },
            ExcludesIgnoringCase = { ExcludesIgnoringCase.Select(WireEncoder.EncodeText) },
            KeepVersionsDays = KeepVersionsDays,
            Locking = Locking,
        };
}
