using System.CommandLine;
using System.Text.Json;
using System.Text.Json.Serialization;
using Holdfast.Cli.CommandLine;
using Holdfast.Contracts.Nodes;
using Holdfast.Vault.Locks;

namespace Holdfast.Cli.Vaults;

/// <summary><c>holdfast vault pins</c> and <c>holdfast vault unpin</c></summary>
internal static class PinCommands
{
    public static Verb List()
    {
        var access = new VaultAccess();
        var verb = new Verb(
            "pins",
            "List the recoveries that protect snapshots from forget and prune.",
            "holdfast vault pins --vault /srv/vault"
        );
        return access
            .AddTo(verb)
            .Does(
                async (run, cancellationToken) =>
                {
                    await using var vault = await access.OpenAsync(run, cancellationToken);
                    var pins = await SnapshotPins.ListAsync(vault.Repository, cancellationToken);
                    run.Report.Result(pins, PinJson.Default.IReadOnlyListSnapshotPin, _ => Write(run, pins));
                }
            );
    }

    public static Verb Remove()
    {
        var (access, yes) = (new VaultAccess(), Confirmation.Option());
        var id = new Argument<string>("PIN") { Description = "The pin's ID, from 'holdfast vault pins'." };
        var verb = new Verb(
            "unpin",
            "Remove the pin of a recovery that no longer exists. Its snapshots can then be forgotten.",
            "holdfast vault unpin 3fa85f6457174562 --vault /srv/vault"
        )
        {
            id,
            yes,
        };
        return access
            .AddTo(verb)
            .Destructive()
            .Does(
                async (run, cancellationToken) =>
                {
                    await using var vault = await access.OpenAsync(run, cancellationToken);
                    var pins = await SnapshotPins.ListAsync(vault.Repository, cancellationToken);
                    var pin = pins.FirstOrDefault(one => one.Id == run.Get(id)) ?? throw NotFound(run.Get(id));
                    if (run.IsDryRun)
                    {
                        DryRun.Show(
                            run,
                            [
                                $"Would remove the pin of {pin.Holder}.",
                                .. DryRun.List("It protects the snapshots", pin.Snapshots.Select(one => one[..8])),
                            ]
                        );
                        return;
                    }

                    Confirmation.Ask(run, yes, $"If {pin.Holder} still exists, a prune can destroy its data. Unpin?");
                    await SnapshotPins.RemoveAsync(vault.Repository, pin.Id, cancellationToken);
                    run.Report.Done(new Done($"Removed the pin of {pin.Holder}."));
                }
            );
    }

    private static void Write(Invocation run, IReadOnlyList<SnapshotPin> pins)
    {
        if (pins.Count == 0)
            run.Report.Line("No snapshot is pinned.");
        foreach (var pin in pins)
        {
            run.Report.Line($"{pin.Id}  since {pin.Created.UtcDateTime:yyyy-MM-dd HH:mm}Z  {pin.Holder}");
            run.Report.Line($"  snapshots: {string.Join(", ", pin.Snapshots.Select(id => id[..8]))}");
        }
    }

    private static HoldfastException NotFound(string id) =>
        new(ErrorKind.NotFound, "pin.not-found", $"The vault has no pin '{id}'.", "List the pins: holdfast vault pins");
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(IReadOnlyList<SnapshotPin>))]
internal sealed partial class PinJson : JsonSerializerContext;
