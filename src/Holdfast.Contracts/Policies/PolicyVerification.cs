using Holdfast.Configuration;

namespace Holdfast.Contracts.Policies;

/// <summary>How a policy's snapshots are verified.</summary>
public sealed record PolicyVerification
{
    public const string OnDemand = "on-demand";
    public const string ReadNone = "none";

    /// <summary>Gets when its vaults are checked; null for daily. <c>off</c> is stored as <c>on-demand</c>.</summary>
    public string? CheckWhen
    {
        get;
        init => field = value == "off" ? OnDemand : StoredSpelling.Schedule(value);
    }

    /// <summary>
    /// Gets how much of the data a check reads: <c>10%</c>, <c>50G</c>, <c>1/7</c> or <c>none</c>. Null reads all of it
    /// once in 30 days, except where reading costs money.
    /// </summary>
    public string? CheckRead
    {
        get;
        init => field = StoredSpelling.PolicySize(value);
    }

    /// <summary>Gets when the newest snapshot of each thing is restored to prove that it can be; null for never.</summary>
    public string? ProofWhen
    {
        get;
        init => field = StoredSpelling.Schedule(value);
    }

    /// <summary>Gets the folder to which proofs restore, an absolute path; needed with <see cref="ProofWhen"/>.</summary>
    public string? Scratch { get; init; }

    /// <summary>Gets how much a proof restores, such as <c>500M</c>; null for all.</summary>
    public string? Sample
    {
        get;
        init => field = StoredSpelling.PolicySize(value);
    }

    /// <summary>Gets whether images are also booted after their test restore. Null means no.</summary>
    public bool? Boot
    {
        get;
        init => field = value == true ? true : null;
    }

    /// <summary>Gets the text that a guest must print on its serial port; null to test the power button.</summary>
    public string? BootExpect { get; init; }

    /// <summary>Gets how long a guest may take to boot; null for 10m.</summary>
    public string? BootTimeout { get; init; }

    /// <summary>Gets a guest's memory; null for 2G.</summary>
    public string? BootMemory { get; init; }

    /// <summary>Gets a guest's firmware: auto, bios or uefi; null for auto.</summary>
    public string? BootFirmware { get; init; }

    /// <summary>Gets a guest's disk controller: sata, virtio, scsi or nvme; null for sata.</summary>
    public string? BootDiskBus { get; init; }

    /// <summary>Gets how old the last proof may be; null asks for none.</summary>
    [
        System.Text.Json.Serialization.JsonPropertyName("maxAgeSeconds"),
        System.Text.Json.Serialization.JsonConverter(typeof(SecondsConverter))
    ]
    public TimeSpan? MaxAge { get; init; }
}
