using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text.Json;
using Holdfast.Contracts.Fleet;

namespace Holdfast.Agent.Resources.DataIdentity;

/// <summary>
/// Identifies the directory of a fleet server or vault server. See <see cref="ResourceData.ReadAsync"/>.
/// </summary>
internal static class DirectoryIdReader
{
    private const int MaxFileBytes = 4096;
    private const int MaxDirectories = 1000;
    private const int VaultsSampled = 4;

    public static ImmutableArray<string>? ReadFleet(string path)
    {
        var entries = List(new(path));
        if (!entries.Any(entry => entry.Name is "key.json" or "key-copy.json" or "machines"))
            return [];

        // An older build writes no ID, and the server replaces a damaged one.
        if (ReadFile(entries, FleetServerLink.IdFile) is not { } content)
            return null;
        try
        {
            using var json = JsonDocument.Parse(content);
            var id = json.RootElement.GetProperty("value").GetString();
            return id is { Length: FleetServerLink.IdLength } && id.All(char.IsAsciiHexDigit) ? [id] : null;
        }
        catch (Exception error) when (error is JsonException or KeyNotFoundException or InvalidOperationException)
        {
            return null;
        }
    }

    /// <summary>Returns the first few vaults, and searches on only until it has an expected one.</summary>
    public static ImmutableArray<string>? ReadVaults(string path, ImmutableArray<string> expected)
    {
        List<string> found = [];
        Queue<DirectoryInfo> pending = new([new DirectoryInfo(path)]);
        var isSearching = !expected.IsEmpty;
        for (var visited = 0; pending.Count > 0 && (isSearching || found.Count < VaultsSampled); visited++)
        {
            if (visited == MaxDirectories)
                return isSearching || found.Count == 0 ? null : [.. found];

            var entries = List(pending.Dequeue());
            foreach (var directory in entries.OfType<DirectoryInfo>().Where(MayHoldVault))
                pending.Enqueue(directory);
            if (ReadFile(entries, "config") is not { } config)
                continue;

            // The file is encrypted with a random nonce, and written once.
            var id = Convert.ToHexStringLower(SHA256.HashData(config), 0, 8);
            isSearching &= !expected.Contains(id);
            if (found.Count < VaultsSampled || !isSearching)
                found.Add(id);
        }

        return [.. found];
    }

    private static bool MayHoldVault(DirectoryInfo directory) =>
        directory.Name is not ("data" or "index" or "keys" or "locks" or "snapshots" or "lost+found" or ['.', ..]);

    // Exists() would take a directory that cannot be read for a missing one.
    private static FileSystemInfo[] List(DirectoryInfo directory)
    {
        try
        {
            return [.. directory.EnumerateFileSystemInfos().OrderBy(entry => entry.Name, StringComparer.Ordinal)];
        }
        catch (DirectoryNotFoundException)
        {
            return [];
        }
    }

    // Another account owns the directory. Pipes and devices have no length.
    private static byte[]? ReadFile(FileSystemInfo[] entries, string name) =>
        entries.FirstOrDefault(entry => entry.Name == name)
            is FileInfo { LinkTarget: null, Length: > 0 and <= MaxFileBytes } file
            ? File.ReadAllBytes(file.FullName)
            : null;
}
