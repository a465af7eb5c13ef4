using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Contracts;
using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Alerts;
using Holdfast.Management.Declarations.Shapes;

namespace Holdfast.Management.Declarations.Kinds;

/// <summary>An alert channel. Channels keep their order, because the first is the default.</summary>
internal sealed class ChannelKind() : ObjectKind("Channel", "channel")
{
    public override JsonTypeInfo Type => AlertApiJson.Default.AlertChannel;

    public override JsonObject DefaultsOf(string objectName) => new() { ["name"] = objectName };

    public override IEnumerable<PolicyProblem> Validate(string objectName, JsonObject value) =>
        AlertValidator.Validate(Parse(value));

    public override async Task<IEnumerable<(string Name, JsonObject Value)>> ListAsync(ConfigurationContext context) =>
        from channel in await context.Api.CallAsync(AlertApi.ListChannels)
        select (channel.Name, ToJson(WithSecret(channel, channel.SecretId is null ? null : SecretField.Unopened)));

    public override async Task OpenAsync(string objectName, JsonObject stored, ConfigurationContext context)
    {
        if (Parse(stored).SecretId is not { } id)
            return;
        var field = Shape.Secrets.Single(one => (string?)one.In(stored) == SecretField.Unopened);
        field.Set(stored, await context.OpenAsync(ChannelSecrets.NameOf(id)));
    }

    public override bool CanKeep(SecretField secret, JsonObject stored, JsonObject declared) =>
        secret.Shape == SecretShape.Url || ChannelSecrets.HasSameUse(Parse(stored), Parse(declared));

    public override Task SaveAsync(ObjectUpdate update, ConfigurationContext context)
    {
        var (channel, stored) = (Parse(update.After), update.Before is { } before ? Parse(before) : null);
        if (
            stored is not null
            && SecretOf(stored) is { } secret
            && secret == SecretOf(channel)
            && ChannelSecrets.HasSameUse(stored, channel)
        )
            channel = WithSecret(channel, null) with { SecretId = stored.SecretId };
        if (WebhookPayloads.WarningFor(channel.Webhook) is { Length: > 0 } warning)
            context.Warnings.Add($"Channel {update.Name}: {warning}");
        return context.SaveAsync(AlertApi.PutChannel.At(update.Name), channel);
    }

    public override Task DeleteAsync(string objectName, ConfigurationContext context) =>
        context.Api.CallAsync(AlertApi.DeleteChannel.At(objectName));

    protected override ShapeField? Adjust(string jsonPath, ShapeField field) =>
        jsonPath switch
        {
            "name" or "revision" or "secretId" or "isDefault" or "problem" => null,
            "mail.password" or "webhook.secret" => field with { Shape = SecretShape.Password },
            "webhook.url" => field with { Shape = SecretShape.Url },
            _ => field,
        };

    private static AlertChannel Parse(JsonObject value) => value.Deserialize(AlertApiJson.Default.AlertChannel)!;

    private static string? SecretOf(AlertChannel channel) => channel.Mail?.Password ?? channel.Webhook?.Secret;

    private static AlertChannel WithSecret(AlertChannel channel, string? secret) =>
        channel with
        {
            Mail = channel.Mail is { } mail ? mail with { Password = secret } : null,
            Webhook = channel.Webhook is { } webhook ? webhook with { Secret = secret } : null,
        };
}
