namespace Holdfast.EndToEnd.Tests.Contract;

/// <summary>The jobs of the items on nodes, or of those on the fleet machine.</summary>
/// <remarks>Some jobs serve all items. A method starts those, and returns what to await for each item.</remarks>
internal interface IItemJobs
{
    /// <summary>Gets the items' host, with the vault that takes their backups.</summary>
    Shell Source { get; }

    /// <summary>Gets the directory of that vault on the administrator's node.</summary>
    string VaultDirectory { get; }

    /// <summary>Gets whether a snapshot can expire within minutes.</summary>
    bool CanExpire { get; }

    /// <summary>Returns the items' host, with one of the vaults of their copies.</summary>
    Shell CopyIn(string vault);

    Func<ItemDriver, Task> BackUp();

    Task SaveLogAsync(ItemDriver item);

    Func<ItemDriver, Task> Copy(string vault);

    Func<ItemDriver, Task> Prune();

    Task TestRestoreAsync(ItemDriver item);

    Task HealAsync();

    /// <summary>Returns the ID of the item's newest backup.</summary>
    Task<string> FindSnapshotAsync(ItemDriver item);

    /// <summary>Waits until backups work again after a rebuild.</summary>
    /// <param name="resume">Whether the administrator has to resume them.</param>
    Task ContinueAsync(ItemDriver item, bool resume);
}
