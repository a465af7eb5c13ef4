using Holdfast.Contracts.Fleet;
using Holdfast.Fleet.Jobs;
using Holdfast.Fleet.Machines;

namespace Holdfast.Fleet.Admin;

/// <summary>Describes the maintenance of a machine's vault and of its copies.</summary>
internal sealed class VaultReport(FleetServices fleet, Machine machine)
{
    private static readonly TimeSpan RebuildShown = TimeSpan.FromDays(7);
    private static readonly TimeSpan RepairShown = TimeSpan.FromDays(1);

    private readonly MaintenanceRecord _state = machine.Record.Maintenance;
    private readonly DateTimeOffset _now = fleet.Options.Time.GetUtcNow();
    private readonly CopyRecord[] _copies = [.. JobCatalog.OffsiteOf(fleet.Jobs.For(machine)).Select(machine.CopyAt)];

    public DateTimeOffset? LastCopy => _copies.Max(copy => copy.LastCopy);

    public bool CheckFailed => _state is { Check.Error: not null, Findings: not { IsNewestIntact: true } };

    private List<RepairNote> Repairs => [.. (_state.Repairs ?? []).Where(note => _now - note.Time < RepairShown)];

    public List<string> Errors()
    {
        string?[] errors =
        [
            machine.Damage,
            _now - _state.Rebuild?.Time < RebuildShown ? _state.Rebuild?.Error : null,
            machine.Vault.UploadError,
            Labeled("Retention", _state.Prune),
            Labeled("Check", _state.Check),
            Labeled("Repair", _state.Check?.Error is null ? null : _state.Repair),
            .. _copies.Select(copy => Labeled("Off-site copy", copy.Copy)),
            .. _copies.Select(copy => Labeled("Off-site vault", copy.Check)),
            Repairs is [.., var last] ? $"A repair was needed, so check the storage. {last.Text}" : null,
        ];
        return [.. errors.OfType<string>()];

        static string? Labeled(string task, TaskResult? result) => result?.Error is { } text ? $"{task}: {text}" : null;
    }

    public FleetVaultStatus Detail()
    {
        var isChecking = _state.IsCheckRequested || _state.NeedsRepair || _copies.Any(copy => copy.IsCheckRequested);
        var isCopying = _copies.Any(copy => copy.IsCopyRequested);
        return new(
            [
                new("check", isChecking, _state.Check?.Time, _state.Check?.Error ?? FirstError(copy => copy.Check)),
                new("repair", _state.NeedsRepair, _state.Repair?.Time, _state.Repair?.Error ?? _state.Check?.Error),
                new("prune", _state.IsPruneRequested, _state.Prune?.Time, _state.Prune?.Error),
                new("copy", isCopying, _copies.Max(copy => copy.Copy?.Time), FirstError(copy => copy.Copy)),
            ],
            [.. Repairs.Select(note => $"{note.Time:u}: {note.Text}")],
            _state.Findings?.Losses ?? []
        );
    }

    private string? FirstError(Func<CopyRecord, TaskResult?> task) =>
        _copies.Select(copy => task(copy)?.Error).OfType<string>().FirstOrDefault();
}
