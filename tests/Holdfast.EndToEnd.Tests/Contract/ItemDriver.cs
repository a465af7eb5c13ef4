namespace Holdfast.EndToEnd.Tests.Contract;

/// <summary>
/// One item of a declared form, with the scripts that write, read and restore its data: a single value. They run on
/// the item's host, with its name in <c>$NODE</c> and a vault in <c>$HOLDFAST_VAULT</c>.
/// </summary>
/// <param name="Key">The beginning of its key, or on a fleet machine of its job's name.</param>
/// <param name="Item">Its entry in the policy.</param>
internal sealed record ItemDriver(string Form, string Key, string Item)
{
    public string Policy { get; init; } = ContractPolicies.Default;

    /// <summary>Gets the disk <c>/dev/shared/$NODE-NAME</c>, which a role or volume of that name uses.</summary>
    public (string Name, int Mebibytes)? Disk { get; init; }

    /// <summary>Gets the script that creates the item and its roles.</summary>
    public string Create { get; init; } = "";

    /// <summary>Gets the script that stores <c>$VALUE</c>.</summary>
    public required string Write { get; init; }

    /// <summary>Gets the script that prints the live value.</summary>
    public required string Read { get; init; }

    /// <summary>Gets the script that restores <c>$SNAPSHOT</c> to <c>$TARGET</c>, and prints its value.</summary>
    public required string Restore { get; init; }

    /// <summary>Gets the script that returns the live data to <c>$SNAPSHOT</c>, or to <c>$TIME</c>.</summary>
    public string? Recover { get; init; }

    /// <summary>Gets what the administrator does on a new host before a rebuild.</summary>
    public string BeforeRebuild { get; init; } = "";

    /// <summary>Gets the steps that a rebuild leaves to the administrator.</summary>
    public string AfterRebuild { get; init; } = "";

    /// <summary>Gets whether a log job saves what is written after a backup.</summary>
    public bool HasLog { get; init; }

    /// <summary>Gets the local volume <c>/dev/shared/$NODE-NAME</c>, which belongs to no role.</summary>
    public string? LocalDisk { get; init; }
}
