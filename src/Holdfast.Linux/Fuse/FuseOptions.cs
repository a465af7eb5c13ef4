namespace Holdfast.Linux.Fuse;

/// <summary>How to mount. Every mount is <c>nosuid</c> and <c>nodev</c>.</summary>
/// <param name="Source">The first column of the mount table: letters, digits and <c>-_.:</c> only.</param>
/// <param name="OnError">Called for an unexpected exception from a handler. The request fails with EIO.</param>
public sealed record FuseOptions(string Source, Action<Exception> OnError)
{
    public string Source { get; } =
        Source.Length > 0 && Source.All(c => char.IsAsciiLetterOrDigit(c) || "-_.:".Contains(c))
            ? Source
            : throw new ArgumentException($"'{Source}' cannot be the source of a mount.", nameof(Source));

    /// <summary>Gets the type in the mount table, after <c>fuse.</c>. It must start with <c>holdfast</c>.</summary>
    public string Subtype { get; init; } = "holdfast";

    public bool ReadOnly { get; init; }

    /// <summary>Gets whether the kernel neither follows its symbolic links nor executes its files. It needs root.</summary>
    public bool IsUntrusted { get; init; }

    /// <summary>Gets whether other users have access. Only root may set it, unless /etc/fuse.conf allows it.</summary>
    public bool AllowOther { get; init; }

    /// <summary>Gets whether the kernel checks modes and owners. The default is true.</summary>
    public bool CheckPermissions { get; init; } = true;

    /// <summary>Gets whether the kernel enforces ACLs. The handler applies the umask and default ACLs.</summary>
    public bool PosixAcls { get; init; }

    /// <summary>Gets whether the kernel buffers writes. It then owns sizes and modification times.</summary>
    public bool WritebackCache { get; init; }

    /// <summary>
    /// Gets whether the handler clears set-ID bits and file capabilities on write, truncation and change of owner.
    /// That saves the kernel a request for <c>security.capability</c> before every write.
    /// </summary>
    public bool ClearsPrivileges { get; init; }

    /// <summary>Gets whether <c>flock</c> and <c>fcntl</c> locks go to the handlers.</summary>
    public bool HandlesLocks { get; init; }

    /// <summary>
    /// Gets whether files opened with <see cref="FuseCaching.DirectIO"/> allow <c>MAP_SHARED</c>. It needs Linux 6.6.
    /// </summary>
    public bool MapsDirectFiles { get; init; }

    /// <summary>Gets whether the write handler is done with the data before it waits, which saves a buffer.</summary>
    public bool CopiesWrites { get; init; }

    /// <summary>Gets whether a listing may return whole entries. The default is true.</summary>
    public bool ReadDirectoryPlus { get; init; } = true;

    /// <summary>Gets the number of threads that run handlers. The default is 2.</summary>
    public int Threads { get; init; } = 2;

    /// <summary>
    /// Gets whether handlers start in the order of their requests. Only those of large writes then run beside others,
    /// so none may block.
    /// </summary>
    public bool KeepsOrder { get; init; }

    /// <summary>Gets whether a cached read refreshes expired attributes, and drops the pages of a changed file.</summary>
    public bool RevalidatesPages { get; init; }

    /// <summary>Gets the kernel's read-ahead. Only root can raise it above the default of 128 KiB.</summary>
    public int ReadAheadBytes { get; init; } = 128 << 10;
}
