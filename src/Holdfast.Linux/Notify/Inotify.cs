using System.Globalization;
using System.Runtime.InteropServices;
using Holdfast.Linux.Native;

namespace Holdfast.Linux.Notify;

/// <summary>inotify(7). A key is a watch descriptor.</summary>
public sealed class Inotify : DirectoryNotifier
{
    private const int HeaderLength = 16;

    private Inotify(int descriptor)
        : base(descriptor) { }

    public override string LimitName => "fs.inotify.max_user_watches";

    public static Inotify? TryCreate() =>
        LibC.inotify_init1(LibC.NonBlocking | LibC.CloseOnExec) is >= 0 and var descriptor ? new(descriptor) : null;

    public override WatchResult Add(OpenDirectory directory, out string key)
    {
        var path = string.Create(CultureInfo.InvariantCulture, $"/proc/self/fd/{directory.Descriptor}");
        var watch = LibC.inotify_add_watch(Descriptor, path, Changes);
        var error = Marshal.GetLastPInvokeError();
        key = watch.ToString(CultureInfo.InvariantCulture);
        return watch >= 0 ? WatchResult.Added
            : error == Errno.NoSpace ? WatchResult.LimitReached
            : WatchResult.Unsupported;
    }

    public override void Remove(string key) =>
        _ = LibC.inotify_rm_watch(Descriptor, int.Parse(key, CultureInfo.InvariantCulture));

    public override void RemoveAll(IEnumerable<string> keys)
    {
        foreach (var key in keys)
            Remove(key);
    }

    public override bool IsWatching(OpenDirectory directory) => true; // An unmount has its own event.

    private protected override int Decode(ReadOnlySpan<byte> events, ChangeReceiver receiver)
    {
        var watch = MemoryMarshal.Read<int>(events);
        var kind = KindOf(MemoryMarshal.Read<uint>(events[4..]));
        var name = events.Slice(HeaderLength, MemoryMarshal.Read<int>(events[12..]));
        if (kind != ChangeKinds.None)
            receiver(kind, watch.ToString(CultureInfo.InvariantCulture), UpToNul(name));
        return HeaderLength + name.Length;
    }
}
