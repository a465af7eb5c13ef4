using System.Net;
using System.Text.Json;
using Holdfast.Agent.Resources.VirtualMachines.Backups;
using Holdfast.Contracts.Vms;

namespace Holdfast.Agent.Resources.VirtualMachines;

/// <summary>Asks a guest's qemu-guest-agent for its health, its addresses and a shutdown.</summary>
internal sealed class GuestAgent(GuestFiles files, TimeProvider time)
{
    public const int MaxAddresses = 64;

    private const int MaxNameLength = 64;

    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(3);

    /// <summary>Whether a program in the guest has the channel open. That lasts through a hang and a migration.</summary>
    public static async Task<bool> IsStartedAsync(GuestMonitor qemu, CancellationToken cancellationToken) =>
        (await qemu.ExecuteAsync("query-chardev", null, cancellationToken))!
            .AsArray()
            .Any(device => (string?)device!["label"] == "guest-agent" && (bool)device["frontend-open"]!);

    /// <summary>Takes what is valid from a reply to <c>guest-network-get-interfaces</c>, except local addresses.</summary>
    public static IReadOnlyList<VmAddress> ParseAddresses(JsonElement? reply) =>
        [
            .. (
                from card in ItemsOf(reply)
                from entry in ItemsOf(FieldOf(card, "ip-addresses"))
                let address = IPAddress.TryParse(TextOf(entry, "ip-address"), out var parsed) ? parsed : null
                where address is { IsIPv6LinkLocal: false } && !IPAddress.IsLoopback(address)
                select new VmAddress(Printable(TextOf(card, "name") ?? ""), address.ToString())
            ).Take(MaxAddresses),
        ];

    public Task<bool> PingAsync(CancellationToken cancellationToken) =>
        TryAsync((_, _) => ValueTask.CompletedTask, cancellationToken);

    /// <summary>Returns whether the request was sent. The guest agent does not confirm it.</summary>
    public Task<bool> TryShutDownAsync(CancellationToken cancellationToken) =>
        TryAsync((channel, token) => channel.SendAsync("guest-shutdown", token), cancellationToken);

    /// <summary>Returns null if the guest agent does not answer.</summary>
    public async Task<IReadOnlyList<VmAddress>?> ReadAddressesAsync(CancellationToken cancellationToken)
    {
        JsonElement? reply = null;
        return await TryAsync(AskAsync, cancellationToken) ? ParseAddresses(reply) : null;

        async ValueTask AskAsync(GuestAgentChannel channel, CancellationToken token)
        {
            await channel.SendAsync("guest-network-get-interfaces", token);
            reply = await channel.ReadAsync(token);
        }
    }

    private static JsonElement[] ItemsOf(JsonElement? value) =>
        value is { ValueKind: JsonValueKind.Array } array ? [.. array.EnumerateArray()] : [];

    private static JsonElement? FieldOf(JsonElement value, string name) =>
        Try<JsonElement?>(() => value.TryGetProperty(name, out var field) ? field : null);

    private static string? TextOf(JsonElement value, string name) => Try(() => FieldOf(value, name)?.GetString());

    // A value of another kind, or text that is not Unicode, counts as absent.
    private static T? Try<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (InvalidOperationException)
        {
            return default;
        }
    }

    private static string Printable(string name) =>
        string.Concat(
            name.Take(MaxNameLength).Select(c => char.IsLetterOrDigit(c) || c is >= ' ' and <= '~' ? c : '?')
        );

    // A command is sent only to an agent that answers. Otherwise it would run whenever that agent starts.
    private async Task<bool> TryAsync(
        Func<GuestAgentChannel, CancellationToken, ValueTask> ask,
        CancellationToken cancellationToken
    )
    {
        // Waiting connections could keep the thaw of a backup out.
        if (File.Exists(files.FrozenMarker))
            return false;

        using var timeout = new CancellationTokenSource(AnswerLimit, time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            using var channel = await GuestAgentChannel.ConnectAsync(files.GuestAgent, limit.Token);
            await channel.SyncAsync(limit.Token);
            await ask(channel, limit.Token);
            return true;
        }
        catch (Exception error) when (error is IOException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return false;
        }
    }
}
