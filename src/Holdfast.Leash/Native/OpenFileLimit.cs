using System.Runtime.InteropServices;

namespace Holdfast.Leash.Native;

/// <summary>The limit of open files. The leash needs several for each unit, and units inherit the limit.</summary>
internal static partial class OpenFileLimit
{
    private const int NoFile = 7;

    /// <summary>Raises the soft limit to the hard one. The .NET runtime does that itself, but Native AOT does not.</summary>
    public static bool TryRaise() =>
        GetLimit(NoFile, out var limit) == 0 && SetLimit(NoFile, limit with { Soft = limit.Hard }) == 0;

    [LibraryImport("libc", EntryPoint = "getrlimit", SetLastError = true)]
    private static partial int GetLimit(int resource, out Limit limit);

    [LibraryImport("libc", EntryPoint = "setrlimit", SetLastError = true)]
    private static partial int SetLimit(int resource, in Limit limit);

    private readonly record struct Limit(ulong Soft, ulong Hard);
}
