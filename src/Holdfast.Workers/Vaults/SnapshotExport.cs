using System.Text.Json.Serialization;
using Holdfast.Blocks.Exports;
using Holdfast.Blocks.Machines;
using Holdfast.Contracts.Formatting;
using Holdfast.Protection.Images;
using Holdfast.Protection.Machines;
using Holdfast.Protection.Reporting;
using Holdfast.Protection.Restores;
using Holdfast.Protection.VirtualMachines;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Workers.Vaults;

/// <summary>The export of a snapshot, for the command and the job. The vault is locked and its index loaded.</summary>
internal sealed class SnapshotExport(VaultRepository vault, IOperationReport report, TimeProvider time)
{
    public async Task<Snapshot> FindAsync(
        SnapshotChoice choice,
        SnapshotFilter filter,
        CancellationToken cancellationToken
    )
    {
        var snapshot = await SnapshotFinder.FindAsync(vault, choice, filter, new(), report.Warn, cancellationToken);
        if (choice.Path.Length > 0 && snapshot.Facts.VmDisks.Count == 0)
            throw new UsageException("image-option", "An export is of a whole image.", $"Remove ':{choice.Path}'.");
        return VmSnapshot.SelectDisk(snapshot, choice.Path);
    }

    public async Task<(ExportSummary Summary, Snapshot Snapshot)> RunAsync(
        SnapshotChoice choice,
        SnapshotFilter filter,
        ExportRequest request,
        CancellationToken cancellationToken
    )
    {
        var snapshot = await FindAsync(choice, filter, cancellationToken);

        var meter = new ImageMeter(request.Target, time);
        request = request with { Progress = meter, Warn = report.Warn };
        var machine = snapshot.Facts.IsMachine
            ? await MachineSnapshot.OpenAsync(vault, snapshot, cancellationToken)
            : null;
        foreach (var change in machine is null ? [] : MachineChanges.OnCopy(machine.Description))
            report.Warn(NameText.ForPeople(change));
        var disk = machine is null ? null : new MachineDisk(machine, time) { OnIssue = report.Issue };
        foreach (var warning in disk is null ? [] : await disk.InspectAsync(cancellationToken))
            report.Warn(warning);
        var result = await report.WhileAsync(
            () =>
                disk is null
                    ? ImageExport.RunAsync(vault, snapshot, request, time, cancellationToken)
                    : ImageExport.RunAsync(disk, request, cancellationToken),
            () => meter.Read() is var converted && (disk is null || converted.BytesDone > 0) ? converted : disk.Progress
        );
        if (result.PaddingBytes > 0)
            report.Warn(
                $"The image does not end at a sector boundary, so {result.PaddingBytes} zero bytes were appended."
            );
        return (
            new("summary", snapshot.Id, request.Format, request.Target, result.ImageBytes, result.AllocatedBytes),
            snapshot
        );
    }
}

internal sealed record ExportSummary(
    string MessageType,
    string Snapshot,
    string Format,
    string Target,
    long ImageBytes,
    long AllocatedBytes
)
{
    public string Describe() =>
        $"Exported snapshot {Snapshot[..8]} to {NameText.ForPeople(Target)}: a {Format} disk of "
        + $"{SizeText.Format(ImageBytes)} that takes {SizeText.Format(AllocatedBytes)}.";
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(ExportSummary))]
internal sealed partial class ExportJson : JsonSerializerContext;
