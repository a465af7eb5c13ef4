using System.Security.Cryptography;
using System.Text;
using Holdfast.Linux.Fuse;
using Holdfast.Volumes.Server;

namespace Holdfast.Volumes.Tests.Support;

/// <summary>Runs seeded operations. Users with the same seed must see the same results on every file system.</summary>
/// <param name="roots">The same directory on each of three nodes.</param>
internal sealed class RandomUser(int seed, string[] roots) : IDisposable
{
    private static readonly string[] Directories = [".", ".", ".", "x", "y", "x/y"];
    private static readonly string[] Entries = ["f", "g", "h", "i", "x", "y"];
    private static readonly int[] LockTypes = [PosixFile.Shared, PosixFile.Exclusive, PosixFile.Unlocked];

    private readonly Random _random = new(seed);
    private readonly PosixFile?[] _files = new PosixFile?[6];
    private readonly string[] _rootOfFile = new string[6];
    private readonly PosixFile?[] _directories = new PosixFile?[6];

    /// <summary>Runs one operation, and describes its result.</summary>
    public string Step()
    {
        var (kind, root, slot) = (_random.Next(54), Pick(roots), _random.Next(_files.Length));
        try
        {
            if (kind == 53)
                return $"{kind}: {Unpack($"{root}/{Pick(Directories)}/{Pick(Entries[..4])}")}";
            if (kind >= 50)
                return $"{kind}: {UseDirectory(kind, root, slot)}";
            if (kind >= 44)
                return $"{kind}: {FindEnd(SizeReaders.Calls[kind - 44], slot)}";
            if (kind >= 34)
                return $"{kind}: {Observe(kind, $"{root}/{Pick(Directories)}", Pick(Entries))}";
            return $"{kind}: {(kind < 14 || _files[slot] is null ? UseName(kind, root, slot) : UseFile(kind, _files[slot]!))}";
        }
        catch (FuseException error)
        {
            return $"{kind}: {error.Message}";
        }
    }

    public void Dispose() => Array.ForEach([.. _files, .. _directories], file => file?.Dispose());

    private static byte[] Terminated(string name) => Encoding.ASCII.GetBytes($"{name}\0");

    private static string Describe(LibC.Statx status) =>
        $"{status.Mode:x} {status.User} {(status.IsRegularFile ? (status.Links, status.Size) : default)}";

    /// <summary>Reads in the ways that fill a node's caches.</summary>
    private static string Observe(int kind, string directory, string name)
    {
        if (kind < 37)
        {
            var entries = Directory.Exists(directory) ? Directory.GetFileSystemEntries(directory) : [];
            return string.Join(' ', entries.Order(StringComparer.Ordinal).Select(DescribeEntry));
        }

        using var file = new PosixFile($"{directory}/{name}", LibC.ReadOnly);
        if (file.Handle.Stat() is not { IsRegularFile: true, Size: > 0 and var size })
            return Convert.ToHexString(file.Handle.ListXattrs().Order().ToArray());
        var content = (kind % 3) switch
        {
            0 => file.Send((int)size),
            1 => file.Map((int)size),
            _ => Encoding.ASCII.GetString(file.Read(0, 2 << 20)),
        };
        return $"{content.GetHashCode(StringComparison.Ordinal)} {file.Handle.GetXattr("user.f"u8)?.Length}";
    }

    private static string DescribeEntry(string path)
    {
        BackingHandle.Check(
            LibC.statx(LibC.AtCurrentDirectory, path, LibC.AtNoFollow, LibC.BasicStats, out var status)
        );
        return $"{Path.GetFileName(path)} {Describe(status)}";
    }

    private T Pick<T>(T[] choices) => choices[_random.Next(choices.Length)];

    private long? FindEnd(string call, int slot) =>
        _files[slot] is { } file ? SizeReaders.FindEnd(call, file, $"{_rootOfFile[slot]}/copy") : null;

    /// <summary>Creates a file as an archiver does.</summary>
    private string Unpack(string path)
    {
        using var file = new PosixFile(path, LibC.WriteOnly | LibC.Create | LibC.Exclusive);
        file.Write($"{_random.Next()}");
        file.Handle.SetOwner((uint)_random.Next(3), null);
        file.Handle.SetMode((uint)_random.Next(0x200));
        return Describe(file.Handle.Stat());
    }

    /// <summary>Keeps a directory open while it is moved or deleted, and lists its parent.</summary>
    private string? UseDirectory(int kind, string root, int slot)
    {
        if (kind > 50 && _directories[slot] is { } directory)
        {
            if (directory.Handle.Stat() is { Links: 0 } deleted)
                return Describe(deleted);
            using var parent = new PosixFile($"/proc/self/fd/{directory.Handle.Number}/..", LibC.Directory);
            return Observe(34, $"/proc/self/fd/{parent.Handle.Number}", "");
        }

        var next = new PosixFile($"{root}/{Pick(Directories)}/{Pick(Entries)}", LibC.Directory);
        _directories[slot]?.Dispose();
        _directories[slot] = next;
        return null;
    }

    private object? UseName(int kind, string root, int slot)
    {
        var (name, other) = ($"{Pick(Directories)}/{Pick(Entries)}", $"{Pick(Directories)}/{Pick(Entries)}");
        using var top = new PosixFile(root, LibC.Directory);
        switch (kind)
        {
            case 0:
                top.Handle.MakeDirectory(Terminated($"{Pick(Directories)}/{Pick(Entries[4..])}"), 0x1ED);
                return null;
            case 1:
                top.Handle.Remove(Terminated(name), LibC.AtRemoveDirectory);
                return null;
            case 2 or 3:
                top.Handle.Remove(Terminated(name));
                return null;
            case 4 or 5:
                top.Handle.Rename(Terminated(name), top.Handle, Terminated(other), Pick([0, 0, 1, 2]));
                return null;
            case 6:
                return BackingHandle.Check(LibC.link($"{root}/{name}", $"{root}/{other}"));
            case 7:
                top.Handle.Symlink(Terminated(name), Encoding.ASCII.GetBytes(Pick(Entries[..4])));
                return null;
            case 8:
                BackingHandle.Check(
                    LibC.statx(
                        LibC.AtCurrentDirectory,
                        $"{root}/{name}",
                        LibC.AtNoFollow,
                        LibC.BasicStats,
                        out var status
                    )
                );
                return Describe(status);
            case 9:
                return string.Join(
                    ' ',
                    Directory.GetFileSystemEntries(root).Select(Path.GetFileName).Order(StringComparer.Ordinal)
                );
            default:
                // Another node learns of a close a little later, so the locks are released first.
                _files[slot]?.Flock(PosixFile.Unlocked);
                _files[slot]?.Lock(PosixFile.Unlocked);
                _files[slot]?.Dispose();
                _files[slot] = null;
                var flags = Pick([
                    0,
                    LibC.Create,
                    LibC.Create,
                    LibC.Create | LibC.Exclusive,
                    LibC.Create | LibC.Truncate,
                ]);
                _files[slot] = new($"{root}/{name}", LibC.ReadWrite | flags | Pick([0, 0, PosixFile.Append]));
                _rootOfFile[slot] = root;
                return null;
        }
    }

    private object? UseFile(int kind, PosixFile file)
    {
        var (offset, length) = (_random.Next(200_000), 1 + _random.Next(Pick([100, 10_000, 200_000])));
        var attribute = Encoding.ASCII.GetBytes($"user.{Pick(Entries[..2])}");
        switch (kind)
        {
            case < 20:
                var data = new byte[length];
                _random.NextBytes(data);
                return file.Handle.Write(data, offset);
            case < 24:
                return Convert.ToHexString(SHA256.HashData(file.Read(0, 2 << 20)));
            case 24:
                return BackingHandle.Check(LibC.ftruncate(file.Handle.Number, offset));
            case 25:
                return BackingHandle.Check(
                    LibC.fallocate(file.Handle.Number, Pick([0, LibC.KeepSize | LibC.PunchHole]), offset, length)
                );
            case 26:
                file.Handle.Sync(dataOnly: offset % 2 == 0);
                return null;
            case 27:
                file.Handle.SetMode((uint)offset % 0x200);
                file.Handle.SetOwner((uint)length % 3, null);
                return Describe(file.Handle.Stat());
            case 28:
                file.Handle.SetXattr(attribute, BitConverter.GetBytes(offset), _random.Next(3));
                return null;
            case 29:
                var value = file.Handle.GetXattr(attribute);
                file.Handle.RemoveXattr(attribute);
                return Convert.ToHexString(value!);
            case 30:
                return file.Flock(Pick(LockTypes));
            case 31 or 32:
                return file.Lock(Pick(LockTypes), offset % 20, length % 8);
            default:
                return Describe(file.Handle.Stat());
        }
    }
}
