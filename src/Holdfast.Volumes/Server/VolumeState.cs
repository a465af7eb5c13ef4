using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Holdfast.Linux.Fuse;
using Holdfast.Linux.Mounts;
using Holdfast.Linux.Native;

namespace Holdfast.Volumes.Server;

/// <summary>
/// The state directory of a volume. Everything in it is created at the first start, so a full disk can move.
/// </summary>
internal sealed class VolumeState : IDisposable
{
    public const int SeatCount = 64;

    private const int FormatVersion = 1;
    private const string HeaderName = "volume";
    private const int LaneCount = 8;
    private const long Ext4 = 0xEF53;
    private const long Xfs = 0x58465342;

    private readonly List<IDisposable> _owned = [];
    private readonly List<Seat> _seats = [];
    private readonly List<IntentLane> _lanes = [];
    private readonly StateFile _file;
    private Header _header;

    /// <summary>Opens or creates the state, and starts a new epoch.</summary>
    public VolumeState(string directory)
    {
        try
        {
            Root = Own(new BackingHandle(LibC.open(directory, LibC.Directory | LibC.CloseOnExec)));
            if (FileSystemOf(Root) is not (Ext4 or Xfs) || LacksJournal(Root.Stat()))
                throw ServerErrors.Unsupported(directory);
            using var state = OpenPrivateDirectory(Root, ExportedTree.StateName);
            Orphans = Own(OpenPrivateDirectory(state, [.. "orphans\0"u8]));
            _file = Own(StateFile.Open(state, "state", Health));
            if (!_file.TryLock())
                throw ServerErrors.CannotExport(directory, "another server is running");

            // The header is written last, so an interrupted first start is repeated.
            var stored = _file.Read<Header>(HeaderName);
            if (stored is { Version: not FormatVersion })
                throw new InvalidDataException();
            for (ushort number = 0; number < SeatCount; number++)
                _seats.Add(new(number, Own(StateFile.Open(state, $"seat-{number}", Health)), isNew: stored is null));
            _lanes.Add(new(0, _file));
            if (stored is null)
                _lanes[0].Clear();
            _header = stored ?? new(FormatVersion, 0, 0, new(RandomNumberGenerator.GetBytes(16)));
            Write(_header with { Epoch = _header.Epoch + 1 });
            OpenFurtherLanes(state);
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    public DiskHealth Health { get; } = new();

    public BackingHandle Root { get; }

    public BackingHandle Orphans { get; }

    public IReadOnlyList<Seat> Seats => _seats;

    public byte[] Key => _header.Key.ToByteArray();

    public int Epoch => _header.Epoch;

    /// <summary>
    /// Gets the sequence number up to which data changes are durable, or were lost with their client.
    /// </summary>
    public long Checkpoint { get; private set; }

    /// <summary>Gets the lanes for intents. Servers before record format 3 know only the first.</summary>
    public IReadOnlyList<IntentLane> Lanes => _lanes;

    /// <summary>
    /// Makes every completed change durable, then the records of the data changes, then the checkpoint.
    /// </summary>
    public void WriteCheckpoint(long sequence)
    {
        SyncFileSystem();
        foreach (var seat in _seats)
            seat.SaveRemembered();
        Write(_header with { Checkpoint = sequence });
    }

    public void SyncFileSystem() => Health.Require(() => BackingHandle.Check(LibC.syncfs(Root.Number)));

    /// <summary>Fails if the file system was shut down, which makes other calls fail with misleading errors.</summary>
    public void Probe() => Health.Require(() => _file.Read<Header>(HeaderName));

    public void Dispose() => _owned.ForEach(owned => owned.Dispose());

    private static unsafe long FileSystemOf(BackingHandle file)
    {
        var result = stackalloc long[16];
        BackingHandle.Check(LibC.fstatfs(file.Number, result));
        return result[0];
    }

    // Without /sys it is unknown, and the default is assumed.
    private static bool LacksJournal(LibC.Statx root) =>
        new ExtStatus($"{root.DeviceMajor}:{root.DeviceMinor}").LacksJournal();

    private static BackingHandle OpenPrivateDirectory(BackingHandle parent, byte[] name)
    {
        var directory = parent.Find(name, LibC.Directory);
        if (directory is null)
            parent.MakeDirectory(name, 0x1C0);
        directory ??= parent.Find(name, LibC.Directory) ?? throw new FuseException(Errno.NoSuchFile);
        if (directory.Stat().User == 0)
            return directory;
        directory.Dispose();
        throw new InvalidDataException();
    }

    // A full disk gets fewer lanes, and the others at a later start.
    private void OpenFurtherLanes(BackingHandle state)
    {
        try
        {
            for (var number = 1; number < LaneCount; number++)
            {
                var lane = new IntentLane(number, Own(StateFile.Open(state, $"intent-{number}", Health)));
                if (!lane.TryInitialize())
                    return;
                _lanes.Add(lane);
            }
        }
        catch (FuseException error) when (error.Number == Errno.NoSpace) { }
    }

    private void Write(Header header)
    {
        _file.Write(HeaderName, header);
        _file.Commit();
        (_header, Checkpoint) = (header, header.Checkpoint);
    }

    private T Own<T>(T owned)
        where T : IDisposable
    {
        _owned.Add(owned);
        return owned;
    }

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct Header(int Version, int Epoch, long Checkpoint, Guid Key);
}
