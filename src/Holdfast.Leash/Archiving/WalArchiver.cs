using Holdfast.Leash.Native;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Leash.Archiving;

/// <summary>
/// PostgreSQL's <c>archive_command</c>. It is part of the leash's executable only because that starts without a
/// runtime, and shares no state with a running leash.
/// </summary>
public static class WalArchiver
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    private const int CompareBytes = 64 << 10;

    /// <summary>Copies a file durably into a spool. The same file again changes nothing.</summary>
    /// <exception cref="ArchiveException">The file was refused or could not be copied.</exception>
    public static void Archive(string file, string spool)
    {
        var name = Path.GetFileName(file);
        if (!IsWalName(name))
        {
            throw new ArchiveException(
                ArchiveErrorKind.Invalid,
                "database.archive-name",
                $"'{name}' is not the name of a WAL file.",
                "End archive_command with \"%p\"."
            );
        }

        spool = Path.GetFullPath(spool);
        try
        {
            RequireNoCopy(Path.GetFullPath(Path.Combine(file, "..", "..")));
            Directory.CreateDirectory(spool, OwnerOnly | UnixFileMode.UserExecute);
            foreach (var leftover in Directory.EnumerateFiles(spool, $".{name}.*"))
                File.Delete(leftover);
            var target = Path.Combine(spool, name);
            var partial = Path.Combine(spool, $".{name}.{Environment.ProcessId}");
            if ((File.Exists(target) || !TryCopy(file, partial, target)) && !IsSame(file, target))
            {
                throw new ArchiveException(
                    ArchiveErrorKind.Conflict,
                    "database.archive-differs",
                    $"'{name}' already exists in '{spool}' with different content.",
                    "Two servers write the same timeline or share this spool. Give each its own spool."
                );
            }

            Sync(spool);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new ArchiveException(
                ArchiveErrorKind.Unavailable,
                "database.archive-failed",
                $"'{name}' cannot be copied to '{spool}': {error.Message}",
                "PostgreSQL keeps the file and retries."
            );
        }
    }

    /// <summary>Runs <c>holdfast-leash archive</c> and returns its exit code.</summary>
    internal static int Run(string[] arguments)
    {
        if (arguments is not ["--spool", { Length: > 0 } spool, var file])
        {
            Console.Error.WriteLine("error: Use: holdfast-leash archive --spool DIR FILE [leash.usage]");
            return 2;
        }

        try
        {
            Archive(file, spool);
            return 0;
        }
        catch (ArchiveException error)
        {
            Console.Error.WriteLine($"error: {error.Message} {error.Hint} [{error.Code}]");
            return 1;
        }
    }

    private static bool IsWalName(string name) =>
        name.Split('.') switch
        {
            [var segment] => IsHex(segment, 24),
            [var segment, "partial"] => IsHex(segment, 24),
            [var segment, var offset, "backup"] => IsHex(segment, 24) && IsHex(offset, 8),
            [var timeline, "history"] => IsHex(timeline, 8),
            _ => false,
        };

    private static bool IsHex(string text, int digits) => text.Length == digits && text.All(char.IsAsciiHexDigitUpper);

    private static void RequireNoCopy(string dataDirectory)
    {
        var marker = Path.Combine(dataDirectory, "holdfast", "copy-of");
        if (!File.Exists(marker))
            return;
        throw new ArchiveException(
            ArchiveErrorKind.Conflict,
            "database.is-copy",
            $"'{dataDirectory}' is a restored copy of '{File.ReadAllText(marker)}' and must not add to its backups.",
            $"If it has replaced the source, or has its own name and spool, delete {marker} and turn archive_mode on."
        );
    }

    /// <returns>False if another attempt has created the target meanwhile.</returns>
    private static unsafe bool TryCopy(string file, string partial, string target)
    {
        try
        {
            File.Copy(file, partial);
            File.SetUnixFileMode(partial, OwnerOnly);
            // The modification time tells a restore which commits the file holds.
            File.SetLastWriteTimeUtc(partial, File.GetLastWriteTimeUtc(file));
            Sync(partial);
            // Unlike a rename, a link never replaces a file.
            fixed (byte* from = Libc.Text(partial))
            fixed (byte* to = Libc.Text(target))
            {
                if (Libc.link(from, to) == 0)
                    return true;
            }

            var cause = Libc.LastError;
            return File.Exists(target) ? false : throw new IOException($"Cannot link {target}: {cause}");
        }
        finally
        {
            File.Delete(partial);
        }
    }

    private static bool IsSame(string file, string target)
    {
        using var first = File.OpenRead(file);
        using var second = File.OpenRead(target);
        if (first.Length != second.Length)
            return false;
        var (expected, actual) = (new byte[CompareBytes], new byte[CompareBytes]);
        for (int read; (read = first.Read(expected)) > 0; )
        {
            second.ReadExactly(actual, 0, read);
            if (!expected.AsSpan(0, read).SequenceEqual(actual.AsSpan(0, read)))
                return false;
        }

        Sync(target); // Whatever created it may not have synced it.
        return true;
    }

    private static void Sync(string path)
    {
        var descriptor = Libc.Open(path, Libc.O_RDONLY);
        if (descriptor < 0)
            throw new IOException($"Cannot open {path}: {Libc.LastError}");
        using var handle = new SafeFileHandle(descriptor, ownsHandle: true);
        if (Libc.fsync(descriptor) != 0)
            throw new IOException($"Cannot sync {path}: {Libc.LastError}");
    }
}
