using Holdfast.Agent.Resources.Disks;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Formatting;

namespace Holdfast.DisasterRecovery;

/// <summary>Decides whether a recovery may write to a disk. Check it in the plan, and again before the first write.</summary>
/// <param name="RequiredBytes">The smallest usable size.</param>
internal sealed record TargetDiskCheck(long RequiredBytes)
{
    /// <summary>Gets the UUIDs of the file systems or partition tables that the recovery is meant to replace.</summary>
    public IReadOnlyCollection<string> ReplaceableUuids { get; init; } = [];

    /// <summary>Gets whether data without a signature is expected, as on a corrupted or half-written volume.</summary>
    public bool AllowUnrecognizedData { get; init; }

    /// <summary>Gets whether read errors are expected, as on the damaged disk of a volume.</summary>
    public bool AllowUnreadable { get; init; }

    /// <summary>Gets whether the user agreed to overwrite any data. A disk that is small or in use is still refused.</summary>
    public bool Overwrite { get; init; }

    /// <summary>The reasons to refuse the disk, as blockers of a plan.</summary>
    public IEnumerable<string> Problems(DiskFacts disk)
    {
        if (disk.Bytes < RequiredBytes)
            yield return $"{disk.Path} is too small: it has {SizeText.Format(disk.Bytes)} ({disk.Bytes} bytes), and {SizeText.Format(RequiredBytes)} ({RequiredBytes} bytes) are needed.";
        if (disk.IsReadOnly)
            yield return $"{disk.Path} is read-only.";
        if (disk.UsedBy is { } user)
            yield return $"{disk.Path} is in use: it is {user}.";
        if (disk.ReadError is { } error && !AllowUnreadable && !Overwrite)
            yield return $"{disk.Path} is unreadable: {error}. Replace it, or add --overwrite to write to it anyway.";
        else if (!Overwrite && HoldsOtherData(disk))
            yield return $"{disk.Path} holds other data: {Describe(disk)}. Check the device, and add --overwrite to erase it.";
    }

    /// <summary>Inspects a disk of this machine, and throws unless it may be written.</summary>
    /// <exception cref="HoldfastException">Codes <c>recover.target-refused</c>, <c>disk.*</c>.</exception>
    public async Task<DiskFacts> RequireAsync(string device, CancellationToken cancellationToken)
    {
        var disk = await DiskInspector.InspectAsync(device, cancellationToken);
        return Problems(disk).ToList() is { Count: > 0 } problems
            ? throw new HoldfastException(ErrorKind.Conflict, "recover.target-refused", string.Join(' ', problems))
            : disk;
    }

    /// <summary>What is on a disk, such as <c>ext4 with UUID …</c>.</summary>
    public static string Describe(DiskFacts disk) =>
        disk.Content is null
            ? (disk.IsBlank ? "no signature" : "data without a known signature")
            : disk.Content
                + (disk.Label is null ? "" : $" labeled '{disk.Label}'")
                + (disk.Uuid is null ? "" : $" with UUID {disk.Uuid}");

    private bool HoldsOtherData(DiskFacts disk) =>
        disk.Content is null
            ? !disk.IsBlank && !AllowUnrecognizedData
            : !ReplaceableUuids.Contains(disk.Uuid ?? "", StringComparer.OrdinalIgnoreCase);
}
