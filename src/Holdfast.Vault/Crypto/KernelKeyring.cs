using System.Runtime.InteropServices;
using Holdfast.Linux.Native;

namespace Holdfast.Vault.Crypto;

/// <summary>The kernel's keyring of the account (keyrings(7)): memory that is never swapped out, that other accounts cannot read, and that outlives the command.</summary>
/// <remarks>Containers mostly forbid it, and an account may have only so much in it. What was not kept is made anew, so no failure is told.</remarks>
public sealed unsafe class KernelKeyring : IKeyring
{
    private const int OfAccount = -4; // KEY_SPEC_USER_KEYRING
    private const int Unlink = 9; // KEYCTL_…
    private const int Search = 10;
    private const int ReadContent = 11;
    private const int SetTimeout = 15;
    private const int MostBytes = 4096;
    private const string Type = "user";

    // The numbers of the calls: libc has no names for them.
    private static readonly (int Add, int Control)? Calls = RuntimeInformation.ProcessArchitecture switch
    {
        Architecture.X64 => (248, 250),
        Architecture.Arm64 => (217, 219),
        _ => null,
    };

    /// <inheritdoc/>
    public byte[]? Read(string name)
    {
        if (Find(name) is not { } key) return null;
        var buffer = stackalloc byte[MostBytes];
        var content = new Span<byte>(buffer, MostBytes);
        var length = LibC.keyctl(Calls!.Value.Control, ReadContent, key, (nint)buffer, MostBytes, 0);
        var secret = length is > 0 and <= MostBytes ? content[..(int)length].ToArray() : null;
        content.Clear();
        return secret;
    }

    /// <inheritdoc/>
    public void Keep(string name, ReadOnlySpan<byte> secret, TimeSpan lifetime)
    {
        if (Calls is not { } calls) return;
        nint key;
        // As the kernel makes it, nobody but this account may see or read it.
        fixed (byte* content = secret) key = LibC.add_key(calls.Add, Type, name, content, (nuint)secret.Length, OfAccount);
        if (key > 0 && LibC.keyctl(calls.Control, SetTimeout, key, (nint)lifetime.TotalSeconds, 0, 0) != 0) Remove(key);
    }

    /// <inheritdoc/>
    public void Drop(string name)
    {
        if (Find(name) is { } key) Remove(key);
    }

    private static nint? Find(string name) => Calls is { } calls && LibC.keyctl_search(calls.Control, Search, OfAccount, Type, name, 0) is > 0 and var key ? key : null;

    private static void Remove(nint key) => _ = LibC.keyctl(Calls!.Value.Control, Unlink, key, OfAccount, 0, 0);
}
