using System.Security.Cryptography;
using System.Text;
using Holdfast.Linux.Native;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Vault.Crypto;

/// <summary>A password of a vault. Its bytes are zeroed when it is disposed.</summary>
public sealed class VaultPassword : IDisposable
{
    private readonly byte[] _bytes;
    private bool _disposed;

    /// <summary>From text, which cannot be zeroed: prefer <see cref="FromFile"/>.</summary>
    public VaultPassword(ReadOnlySpan<char> text)
    {
        // Pinned: a collection must not leave copies behind.
        _bytes = GC.AllocateUninitializedArray<byte>(Encoding.UTF8.GetByteCount(text), pinned: true);
        Encoding.UTF8.GetBytes(text, _bytes);
    }

    private VaultPassword(ReadOnlySpan<byte> bytes)
    {
        _bytes = GC.AllocateUninitializedArray<byte>(bytes.Length, pinned: true);
        bytes.CopyTo(_bytes);
    }

    /// <summary>Gets whether there is nothing in it.</summary>
    public bool IsEmpty => _bytes.Length == 0;

    /// <summary>Whether both are the same.</summary>
    public bool Matches(VaultPassword other) => CryptographicOperations.FixedTimeEquals(Bytes, other.Bytes);

    /// <summary>Gets whether it was read from a file that belongs to this account: whoever acts for the account can read it there at any time.</summary>
    internal bool IsInOwnFile { get; private init; }

    /// <summary>Gets what the first release read from the same file, if that differs. It opens keys but creates none.</summary>
    internal VaultPassword? Legacy { get; private init; }

    internal ReadOnlySpan<byte> Bytes => _disposed ? throw new ObjectDisposedException(nameof(VaultPassword)) : _bytes;

    /// <summary>Takes the bytes as they are.</summary>
    public static VaultPassword FromBytes(ReadOnlySpan<byte> bytes) => new(bytes);

    /// <summary>Takes a command's output as restic does: without surrounding white space, but with a byte order mark.</summary>
    public static VaultPassword FromCommandOutput(ReadOnlySpan<byte> output) => new(PasswordFileDecoder.Trim(output));

    /// <summary>Reads it from a file as restic does: see <see cref="PasswordFileDecoder"/>.</summary>
    /// <exception cref="HoldfastException"><c>vault.password-file</c>: it cannot be read, is empty, or is longer than 64 KiB.</exception>
    public static VaultPassword FromFile(string path)
    {
        const int MaxBytes = 64 * 1024;
        var buffer = GC.AllocateUninitializedArray<byte>(MaxBytes + 1, pinned: true);
        byte[] scratch = [];
        try
        {
            int length;
            bool isOwn;
            using (var file = File.OpenRead(path))
            {
                length = file.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false);
                isOwn = IsOwnFile(file.SafeFileHandle);
            }

            if (length > MaxBytes) throw Refused(path, "it is longer than 64 KiB", null);
            var content = buffer.AsSpan(0, length);
            var legacy = PasswordFileDecoder.DecodeLegacy(content);
            if (legacy.IsEmpty) throw Refused(path, "it is empty", null);
            scratch = GC.AllocateUninitializedArray<byte>(2 * length, pinned: true);
            var text = PasswordFileDecoder.Decode(content, scratch);
            return new VaultPassword(text)
            {
                IsInOwnFile = isOwn,
                Legacy = text.SequenceEqual(legacy) ? null : new VaultPassword(legacy) { IsInOwnFile = isOwn },
            };
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            throw Refused(path, refused.Message, refused);
        }
        finally
        {
            CryptographicOperations.ZeroMemory(buffer);
            CryptographicOperations.ZeroMemory(scratch);
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _disposed = true;
        Legacy?.Dispose();
        CryptographicOperations.ZeroMemory(_bytes);
    }

    /// <summary>Says nothing: a password must not end in a log.</summary>
    public override string ToString() => "(password)";

    // Not a pipe: what came through one is not lying there. Not another's file either, which a group may give to this process and not to the next.
    private static bool IsOwnFile(SafeFileHandle file) =>
        LibC.statx(file, "", LibC.AtEmptyPath, LibC.BasicStats, out var state) == 0 && state.IsRegularFile && state.User == LibC.getuid();

    private static HoldfastException Refused(string path, string why, Exception? inner) =>
        new(ErrorKind.Invalid, "vault.password-file", $"The password cannot be read from '{path}': {why.TrimEnd('.')}.", "Create the file and make it readable by this user. A job needs it on every node that can run it.", inner);
}
