using Holdfast.Blocks.Disks;
using Holdfast.Blocks.ImageFiles.HelperVm;
using Holdfast.Blocks.Mounts;
using Holdfast.Blocks.State;
using Holdfast.Protection.Images;
using Holdfast.Protection.Ranges;
using Holdfast.Protection.VirtualMachines;
using Holdfast.Protection.Volumes;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Trees;

namespace Holdfast.Blocks.ImageFiles;

/// <summary>The files inside the disks of one guest. See the README in this directory.</summary>
/// <remarks>A path is empty for the root, and otherwise begins with a slash.</remarks>
public sealed class OpenedImage : IAsyncDisposable
{
    public const string HostMountVariable = "HOLDFAST_HOST_MOUNT";

    private const int MaxDisks = 64;

    private readonly List<OpenedDisk> _disks = [];
    private readonly List<Node> _top = [];

    // A path is walked from the root, and a restore walks its trees up to three times.
    private readonly LoadCache<string, List<Node>> _listings = new(256);
    private IImageHelper? _helper;

    /// <summary>The VM roles of a snapshot that has several. Each is a directory, and one is opened.</summary>
    private string[] _machines = [];
    private string _machine = "";

    private OpenedImage() { }

    /// <summary>Gets the kernel's mounts; null if a helper VM reads the image.</summary>
    public HostMounts? Host => _helper as HostMounts;

    /// <summary>Gets a task that completes when a request finds that the helper has ended.</summary>
    public Task Lost => _helper?.Client.Lost ?? new TaskCompletionSource().Task;

    public static HoldfastException NeedsRoot() =>
        new(
            ErrorKind.Invalid,
            "inside.needs-root",
            "Only root can mount the file systems inside an image.",
            "Run the command with sudo."
        );

    public static HoldfastException HelperEnded() => HelperClient.Died();

    /// <exception cref="HoldfastException"><c>inside.*</c>, <c>image.*</c>, or an error of the vault.</exception>
    public static async Task<OpenedImage> OpenAsync(
        PinnedBlobSource source,
        ProblemLog problems,
        InsideRequest request,
        Action<string> warn,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        var image = new OpenedImage();
        try
        {
            var paths = request
                .Paths.Select(path => GuestPathText.IsAbsolute(path) ? GuestPathText.Split(path) : [])
                .ToList();
            if (image.SelectMachine(request.Snapshot, paths) is not { } own)
                return image;
            var firstNames = paths
                .Select(names => names.ElementAtOrDefault(image._machines.Length > 0 ? 1 : 0))
                .Distinct()
                .ToList();
            var keys = request.LuksKeyFiles.Select(LuksKeys.Read).ToList();
            List<Snapshot> snapshots = [.. own, .. request.With.SelectMany(other => VmSnapshot.SelectDisks(other, ""))];
            if (snapshots.Count > MaxDisks)
                throw new HoldfastException(
                    ErrorKind.Invalid,
                    "inside.unsupported",
                    $"At most {MaxDisks} disks can be opened together."
                );
            foreach (var snapshot in snapshots)
                image._disks.Add(await OpenDiskAsync(snapshot));
            image._helper = UsesHostMount(request, snapshots.Count)
                ? await HostMounts.OpenAsync(
                    image._disks[0],
                    firstNames is [var only] ? only : null,
                    problems,
                    time,
                    cancellationToken
                )
                : await HelperVmClient.ConnectAsync(image._disks, keys, request.SharesHelper, time, cancellationToken);
            await image.ListTopAsync(firstNames.OfType<string>(), cancellationToken);
            return image;
        }
        catch
        {
            await image.DisposeAsync();
            throw;
        }

        async Task<OpenedDisk> OpenDiskAsync(Snapshot snapshot)
        {
            if (
                VmSnapshot.SelectedDisk(snapshot) is null
                && await ImageSnapshot.FindAsync(source, snapshot, cancellationToken) is null
            )
                throw NotAnImage(snapshot);
            var stored = await StoredDisk.FindAsync(source, snapshot, request.Image, warn, cancellationToken);
            if (image._disks.Exists(other => other.Identity == stored.Identity) && request.With.Contains(snapshot))
            {
                throw new HoldfastException(
                    ErrorKind.Invalid,
                    "inside.same-disk",
                    $"Snapshot {snapshot.ShortId} has the same content as another of the disks.",
                    "With --with, name one snapshot for each other disk of the guest."
                );
            }

            var (device, sectorSize) = await stored.OpenWithSectorSizeAsync(
                error => MountErrors.Report(problems, error),
                time,
                cancellationToken
            );
            return new(stored.Identity, device, sectorSize);
        }
    }

    /// <summary>Spells a path or a pattern as the listings do. Below a drive such as <c>C:</c>, case is ignored.</summary>
    public async Task<string> NormalizeAsync(string path, CancellationToken cancellationToken)
    {
        var names = GuestPathText.Split(path);
        var drive = _machines.Length > 0 ? 1 : 0;
        for (var at = drive + 1; at < names.Length && GuestPathText.IsDrive(names[drive]); at++)
        {
            if (
                await FindAsync(names[..at], cancellationToken) is not { Type: NodeType.Directory, IsUnreadable: false }
            )
                break;
            var listed = (await ListAsync(GuestPathText.Join(names[..at]), cancellationToken))
                .Select(node => node.Name)
                .ToList();
            if (!listed.Contains(names[at]))
                names[at] = listed.Find(name => name.Equals(names[at], StringComparison.OrdinalIgnoreCase))
                    ?? names[at];
        }

        return GuestPathText.Join(names);
    }

    /// <inheritdoc cref="NormalizeAsync"/>
    public async Task<string> NormalizePatternAsync(string pattern, CancellationToken cancellationToken) =>
        GuestPathText.Split(pattern) is [var first, ..] && GuestPathText.IsDrive(first)
            ? await NormalizeAsync(pattern, cancellationToken)
            : pattern;

    /// <summary>Normalizes a path, and fails if it leads through something that is left out.</summary>
    /// <param name="explainsLinks">Whether to fail for a link on the way. A restore has its own error for that.</param>
    /// <exception cref="HoldfastException"><c>inside.unsupported</c> or <c>inside.unreadable</c>.</exception>
    public async Task<string> ResolveAsync(string path, bool explainsLinks, CancellationToken cancellationToken)
    {
        var names = GuestPathText.Split(await NormalizeAsync(path, cancellationToken));
        for (var count = 1; count <= names.Length; count++)
        {
            var node = await FindAsync(names[..count], cancellationToken);
            if (node is { IsUnreadable: true })
                throw Closed([(GuestPathText.Join(names[..count]), node)]);
            if (node is { Type: NodeType.SymbolicLink } && count < names.Length && explainsLinks)
                throw ThroughLink(GuestPathText.Join(names[..count]), node);
            if (node is not { Type: NodeType.Directory })
                break;
        }

        return GuestPathText.Join(names);
    }

    /// <summary>Tells whether a pattern begins with a directory that is not in the listing of the root.</summary>
    public async Task<bool> IsOutsideAsync(string pattern, CancellationToken cancellationToken) =>
        GuestPathText.IsAbsolute(pattern)
        && GuestPathText.Split(pattern) is [var first, ..]
        && !first.AsSpan().ContainsAny("*?[")
        && (await ListAsync("", cancellationToken)).All(node =>
            !node.Name.Equals(first, StringComparison.OrdinalIgnoreCase)
        );

    public async ValueTask DisposeAsync()
    {
        if (_helper is not null)
            await _helper.DisposeAsync();
        foreach (var disk in _disks)
            await disk.Device.DisposeAsync();
    }

    /// <summary>Lists a directory that was found in a listing. No name in it can lead elsewhere.</summary>
    internal async Task<IReadOnlyList<Node>> ListAsync(string directory, CancellationToken cancellationToken)
    {
        if (directory.Length == 0 && _machines.Length > 0)
            return ImageNodes.Sort(_machines.Select(ImageNodes.Directory));
        return _helper is not null && directory == _machine
            ? _top
            : await _listings
                .Start(directory, token => RequestNodesAsync(HelperOperation.List, directory, token))
                .WaitAsync(cancellationToken);
    }

    internal async Task<byte[]> ReadAsync(string file, long offset, int count, CancellationToken cancellationToken) =>
        await SendAsync(new(HelperOperation.Read, file, offset, count), cancellationToken) is var bytes
        && bytes.Length == count
            ? bytes
            : throw Unreadable(file, "it is shorter than its recorded size");

    internal async Task<RangeSet> FindDataAsync(string file, long length, CancellationToken cancellationToken) =>
        HelperRequest.DecodeRanges(
            await SendAsync(new(HelperOperation.FindData, file, Length: length), cancellationToken)
        );

    internal static HoldfastException Unreadable(string path, string cause) =>
        new(
            ErrorKind.Conflict,
            "inside.unreadable",
            ByteText.ToPrintable($"'/{path.TrimStart('/')}' in the image cannot be read: {cause.TrimEnd('.')}."),
            "Run 'holdfast vault check'. If the vault is intact, the file system in the image is damaged."
        );

    private static bool UsesHostMount(InsideRequest request, int disks)
    {
        var isChosen =
            request.HostMount || Booleans.Parse(Environment.GetEnvironmentVariable(HostMountVariable)) == true;
        var needsHelper = disks > 1 || request.LuksKeyFiles.Count > 0;
        if (isChosen && needsHelper)
            throw NeedsHelper("Several disks and LUKS need the helper VM.", "Do not use --host-mount.");
        if (isChosen || Appliance.FindObstacle() is not var (cause, remedy))
            return isChosen;
        throw NeedsHelper(
            $"The helper VM that reads images cannot run, because {cause}.",
            needsHelper
                ? remedy
                : $"{remedy} For an image that you trust, --host-mount uses this host's kernel instead."
        );

        static HoldfastException NeedsHelper(string message, string hint) =>
            new(ErrorKind.Invalid, "inside.needs-helper", message, hint);
    }

    private static HoldfastException NotAnImage(Snapshot snapshot) =>
        new(
            ErrorKind.Invalid,
            "inside.not-an-image",
            $"Snapshot {snapshot.ShortId} is not a volume image.",
            "Remove --inside, or choose a snapshot of an image."
        );

    private static HoldfastException ThroughLink(string path, Node link) =>
        new(
            ErrorKind.NotFound,
            "snapshot.path-missing",
            ByteText.ToPrintable($"'{path}' in the image is a symbolic link to '{link.LinkTarget}'."),
            "Links are not followed. Use the path that it leads to."
        );

    private static HoldfastException Closed(IReadOnlyList<(string Path, Node Node)> nodes) =>
        nodes is [(var path, { Type: NodeType.File } damaged)]
            ? Unreadable(path, char.ToLowerInvariant(damaged.Error[0]) + damaged.Error[1..])
            : new(
                ErrorKind.Invalid,
                "inside.unsupported",
                string.Join(' ', nodes.Select(one => ImageNodes.LeftOut(one.Path, one.Node))),
                "To use its raw bytes, run 'holdfast mount' without --inside."
            );

    /// <summary>Returns the disks to open; null if the paths choose none of several VMs.</summary>
    private IReadOnlyList<Snapshot>? SelectMachine(Snapshot snapshot, List<string[]> paths)
    {
        var roles = VmDiskRecord.Of(snapshot).Select(disk => disk.Role).Distinct().ToArray();
        if (roles.Length <= 1)
            return VmSnapshot.SelectDisks(snapshot, roles.FirstOrDefault() ?? "");
        _machines = roles;
        if (
            paths.Select(names => names.FirstOrDefault()).Distinct().ToList() is not [{ } role]
            || !roles.Contains(role)
        )
            return null;
        _machine = $"/{role}";
        return VmSnapshot.SelectDisks(snapshot, role);
    }

    private async Task ListTopAsync(IEnumerable<string> wanted, CancellationToken cancellationToken)
    {
        List<Node> nodes =
        [
            .. await RequestNodesAsync(HelperOperation.List, _machine, cancellationToken),
            .. Host?.LeftOut ?? [],
        ];
        if (nodes.Count > 0 && nodes.TrueForAll(node => node is { IsUnreadable: true, Type: NodeType.Directory }))
            throw Closed([.. nodes.Select(node => ($"/{node.Name}", node))]);

        // The guest's own paths appear only if they are asked for, or a whole restore would have every file twice.
        foreach (
            var name in wanted
                .Except(nodes.Select(node => node.Name))
                .Where(name => !name.AsSpan().ContainsAny("*?["))
                .ToList()
        )
            nodes.AddRange(
                await RequestNodesAsync(HelperOperation.DescribeGuestEntry, $"{_machine}/{name}", cancellationToken)
            );
        _top.AddRange(ImageNodes.Sort(nodes));
    }

    private async Task<Node?> FindAsync(string[] names, CancellationToken cancellationToken) =>
        (await ListAsync(GuestPathText.Join(names[..^1]), cancellationToken)).FirstOrDefault(node =>
            node.Name == names[^1]
        );

    private async Task<List<Node>> RequestNodesAsync(HelperOperation operation, string path, CancellationToken token) =>
        ImageNodes.Sort(TreeJson.Parse(await SendAsync(new(operation, path), token), default).Nodes);

    private async Task<byte[]> SendAsync(HelperRequest request, CancellationToken cancellationToken)
    {
        if (_helper is null || !$"{request.Path}/".StartsWith($"{_machine}/", StringComparison.Ordinal))
        {
            throw new HoldfastException(
                ErrorKind.Invalid,
                "inside.choose-vm",
                $"The snapshot holds the VMs {string.Join(", ", _machines)}, and only one can be opened at a time.",
                $"Begin every path with the same one, as in SNAPSHOT:/{_machines[0]}/etc."
            );
        }

        try
        {
            return await _helper.Client.SendAsync(
                request with
                {
                    Path = request.Path[_machine.Length..],
                },
                cancellationToken
            );
        }
        catch (HelperException error)
        {
            throw Unreadable(request.Path, error.Message);
        }
    }
}
