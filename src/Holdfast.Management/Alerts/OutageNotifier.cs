using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Helpers;
using Holdfast.Contracts.Helpers.Alerts;
using Holdfast.Management.Alerts.Sources;

namespace Holdfast.Management.Alerts;

/// <summary>Runs the alert engine for an agent, during an outage that has stopped the management service (ADR 105).</summary>
public static class OutageNotifier
{
    public static HelperHandler[] Handlers() =>
        [AlertHelpers.NotifyOutage.HandledBy((request, context, stop) => NotifyAsync(request, context.Time, stop))];

    /// <summary>Evaluates the rules once, and sends the messages that are due.</summary>
    internal static async Task<OutageAlertState> NotifyAsync(
        OutageAlertRequest request,
        IAlertSender sender,
        DateTimeOffset now,
        CancellationToken cancellationToken
    )
    {
        var rules = AlertDesk.WithDefaults(Find(request, AlertDesk.RulesDocument, AlertJson.Default.AlertRules));
        var settings = AlertSettings.Of(
            [.. rules.Where(rule => rule.Trigger == AlertTrigger.StoreUnreachable)],
            ChannelsOf(request),
            Find(request, AlertDesk.MutesDocument, AlertJson.Default.AlertMutes)?.Mutes ?? []
        );
        var cause = $"Node {request.Node} reaches neither the store nor a node that has quorum.";
        var observed = new AlertInput.Observed(
            ClusterSignals.Source,
            request.Duration is null ? [] : [ClusterSignals.StoreUnreachable(cause)]
        );
        var state = request.State?.Deserialize(AlertJson.Default.AlertState)
            ?? AlertEngine.Step(AlertState.Empty, observed, settings, now - (request.Duration ?? TimeSpan.Zero)).State;
        state = AlertEngine.Step(state, observed, settings, now).State;

        var outcomes = await Task.WhenAll(
            AlertEngine.Due(state, now).Select(delivery => SendAsync(sender, delivery, cancellationToken))
        );
        foreach (var (outcome, _) in outcomes)
            state = AlertEngine.Step(state, outcome, settings, now).State;
        return new(
            JsonSerializer.SerializeToElement(state, AlertJson.Default.AlertState),
            state.Outbox.Length,
            [.. outcomes.Select(outcome => outcome.Report)]
        );
    }

    private static async Task<OutageAlertState> NotifyAsync(
        OutageAlertRequest request,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        using var webhooks = new WebhookSender(request.Cluster, time);
        var sender = new ChannelSender(
            () => ChannelsOf(request),
            (channel, _) => Task.FromResult(SecretOf(request, channel)),
            new MailSender(request.Cluster, time),
            webhooks,
            new CommandSender(new UserProcess(time).RunAsync, request.Cluster, time),
            console: () => null
        );
        return await NotifyAsync(request, sender, time.GetUtcNow(), cancellationToken);
    }

    private static async Task<(AlertInput Outcome, string Report)> SendAsync(
        IAlertSender sender,
        AlertDelivery delivery,
        CancellationToken cancellationToken
    )
    {
        var message = $"Alert {delivery.Message.Rule} ({delivery.Message.Kind})";
        try
        {
            await sender.SendAsync(delivery, cancellationToken);
            return (new AlertInput.Delivered(delivery.Id), $"{message} was sent to channel {delivery.Channel}.");
        }
        catch (AlertDeliveryException failure)
        {
            return (
                new AlertInput.NotDelivered(delivery.Id, failure.Reason, failure.Permanent)
                {
                    RetryAfter = failure.RetryAfter,
                },
                $"{message} could not be sent to channel {delivery.Channel}: {failure.Reason}."
            );
        }
    }

    private static string? SecretOf(OutageAlertRequest request, AlertChannel channel) =>
        channel.SecretId is not { } id
            ? null
            : request.Secrets.GetValueOrDefault(ChannelSecrets.NameOf(id))
                ?? throw new AlertDeliveryException("this node cannot decrypt its stored secret", permanent: false);

    private static ImmutableArray<AlertChannel> ChannelsOf(OutageAlertRequest request) =>
        Find(request, AlertDesk.ChannelsDocument, AlertJson.Default.AlertChannels)?.Channels ?? [];

    private static T? Find<T>(OutageAlertRequest request, string name, JsonTypeInfo<T> type)
        where T : class => request.Documents.TryGetValue(name, out var document) ? document.Deserialize(type) : null;
}
