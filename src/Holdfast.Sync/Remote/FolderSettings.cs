using Google.Protobuf;
using Google.Protobuf.Collections;
using Holdfast.Sync.Endpoints;
using Holdfast.Sync.Locking;
using Holdfast.Sync.Model;
using Holdfast.Sync.Selecting;

namespace Holdfast.Sync.Remote;

/// <summary>What the user chose for both folders of a sync without a cluster. It travels to an ssh server.</summary>
public sealed record FolderSettings
{
    private const int MaxPatterns = 100_000;

    // A longer selection does not fit a message. The server then scans everything, and the session selects.
    private const int MaxSelectionLength = 512 << 10;

    public IReadOnlyList<string> Excludes { get; init; } = [];

    public IReadOnlyList<string> ExcludesIgnoringCase { get; init; } = [];

    public int KeepVersionsDays { get; init; } = EndpointOptions.DefaultKeepVersionsDays;

    /// <inheritdoc cref="EndpointOptions.KeepVersionsSize"/>
    public long? KeepVersionsSize { get; init; }

    /// <inheritdoc cref="EndpointOptions.Selection"/>
    public PathSelection? Selection { get; init; }

    /// <inheritdoc cref="EndpointOptions.OneFileSystem"/>
    public bool OneFileSystem { get; init; }

    /// <inheritdoc cref="EndpointOptions.PrefersCache"/>
    public bool PrefersCache { get; init; }

    /// <summary>Gets whether a server of revision 0 would ignore a setting that changes the result.</summary>
    public bool NeedsRevision1 => OneFileSystem || KeepVersionsSize is not null;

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
            KeepVersionsSize = KeepVersionsSize,
            Selection = Selection,
            OneFileSystem = OneFileSystem,
            PrefersCache = PrefersCache,
            ListsHistories = true,
            ExpiresState = true,
            KeepsExcludedHistory = true,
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
        var rules = new FilterRuleList();
        foreach (var rule in Texts(root.Rules))
            rules.AddRule(rule);
        var files = root.Files is { } list ? new FileList(Texts(list.Lines), list.IsRecursive) : null;
        return new()
        {
            Excludes = Texts(root.Excludes),
            ExcludesIgnoringCase = Texts(root.ExcludesIgnoringCase),
            KeepVersionsDays = root.KeepVersionsDays,
            KeepVersionsSize = root.HasKeepVersionsSize ? WireLimits.NotNegative(root.KeepVersionsSize) : null,
            Selection = rules.Rules.Count > 0 || files is not null ? new(rules.Rules, files) : null,
            OneFileSystem = root.OneFileSystem,
            PrefersCache = root.PrefersCache,
            Locking = root.Locking,
        };

        static string[] Texts(RepeatedField<ByteString> patterns) =>
            patterns.Count <= MaxPatterns
                ? [.. patterns.Select(pattern => WireDecoder.Text(pattern, SyncPath.MaxLength))]
                : throw SyncErrors.InvalidData("there are more than 100,000 exclude patterns");
    }

    internal Wire.Root Encode(string path)
    {
        var root = new Wire.Root
        {
            Path = WireEncoder.EncodeText(path),
            Excludes = { Excludes.Select(WireEncoder.EncodeText) },
            ExcludesIgnoringCase = { ExcludesIgnoringCase.Select(WireEncoder.EncodeText) },
            KeepVersionsDays = KeepVersionsDays,
            OneFileSystem = OneFileSystem,
            PrefersCache = PrefersCache,
            Locking = Locking,
        };
        if (KeepVersionsSize is { } size)
            root.KeepVersionsSize = size;

        var rules = Selection?.ServerRules.Select(rule => rule.ToString()).ToList() ?? [];
        if (rules.Concat(Selection?.Files?.Lines ?? []).Sum(text => text.Length + 8L) > MaxSelectionLength)
            return root;
        root.Rules.AddRange(rules.Select(WireEncoder.EncodeText));
        if (Selection?.Files is { } files)
            root.Files = new()
            {
                Lines = { files.Lines.Select(WireEncoder.EncodeText) },
                IsRecursive = files.IsRecursive,
            };
        return root;
    }
}
