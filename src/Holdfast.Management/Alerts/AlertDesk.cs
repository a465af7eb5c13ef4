using System.Collections.Immutable;
using Holdfast.Cluster;
using Holdfast.Cluster.Naming;
using Holdfast.Contracts;
using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Hosting;
using Holdfast.Management.Link;
using Holdfast.Management.People;
using Holdfast.Store.Registry;

namespace Holdfast.Management.Alerts;

/// <summary>Rules, channels and mutes: what people set, kept in the cluster's store.</summary>
internal sealed class AlertDesk(Documents documents, ChannelSecrets secrets, ClusterFollower follower, TimeProvider time)
{
    public const string RulesDocument = RegistryKeys.AlertRules;
    public const string ChannelsDocument = RegistryKeys.AlertChannels;
    public const string MutesDocument = RegistryKeys.AlertMutes;

    /// <summary>A rule as people read it, with its revision.</summary>
    public static AlertRule Numbered(AlertRule rule) => rule with { Revision = Revisions.Of(rule, AlertApiJson.Default.AlertRule) };

    /// <inheritdoc cref="Numbered(AlertRule)"/>
    public static AlertChannel Numbered(AlertChannel channel) => channel with { Revision = Revisions.Of(channel, AlertApiJson.Default.AlertChannel) };

    /// <summary>Gets the rules: those that come with the product, each as somebody changed it, and those that somebody added.</summary>
    public ImmutableArray<AlertRule> Rules => WithDefaults(documents.Find(RulesDocument, AlertJson.Default.AlertRules));

    /// <summary>The stored rules, and the built-in ones that they do not replace.</summary>
    public static ImmutableArray<AlertRule> WithDefaults(AlertRules? stored)
    {
        var own = stored?.Rules ?? [];
        return [.. DefaultAlertRules.All.Where(rule => own.All(other => other.Name != rule.Name)).Concat(own).OrderBy(rule => rule.Name, StringComparer.Ordinal)];
    }

    /// <summary>Gets the channels.</summary>
    public ImmutableArray<AlertChannel> Channels => documents.Find(ChannelsDocument, AlertJson.Default.AlertChannels)?.Channels ?? [];

    /// <summary>Gets the mutes that still hold, without those that follow from maintenance.</summary>
    public ImmutableArray<AlertMute> Mutes => [.. (documents.Find(MutesDocument, AlertJson.Default.AlertMutes)?.Mutes ?? []).Where(mute => mute.Until > time.GetUtcNow())];

    /// <summary>Gets what the engine judges by now.</summary>
    public AlertSettings Settings => AlertSettings.Of(Rules, Channels,
        follower.Status is { } cluster ? [.. Mutes, .. MaintenanceMutes.Of(cluster, time.GetUtcNow())] : Mutes);

    /// <summary>Sets a rule.</summary>
    /// <exception cref="HoldfastException">Codes <c>alert-rule.invalid</c>, <c>alert-rule.changed</c>.</exception>
    public Task PutRuleAsync(string name, AlertRule rule, Person by, CancellationToken cancellationToken)
    {
        RequireName(name, rule.Name);
        Require(AlertValidator.Validate(rule, [.. Channels.Select(channel => channel.Name)]), "alert-rule.invalid");
        var next = rule with { Revision = null, DeliversTo = null, Problem = null };
        return ChangeRulesAsync(rules =>
        {
            Revisions.Require(rule.Revision, rules.Concat(DefaultAlertRules.All).FirstOrDefault(other => other.Name == name), next, AlertApiJson.Default.AlertRule, "alert-rule.changed", $"alert rule {name}");
            return [.. rules.Where(other => other.Name != name), next];
        }, by.Did($"set alert rule {name}"), cancellationToken);
    }

    /// <summary>Removes a rule; one that comes with the product is as it came.</summary>
    /// <exception cref="HoldfastException">Codes <c>alert-rule.not-found</c>, <c>alert-rule.own</c>.</exception>
    public Task RemoveRuleAsync(string name, Person by, CancellationToken cancellationToken) =>
        ChangeRulesAsync(rules => rules.Any(rule => rule.Name == name) ? rules.RemoveAll(rule => rule.Name == name)
            : DefaultAlertRules.All.Any(rule => rule.Name == name) ? throw new HoldfastException(ErrorKind.Conflict, "alert-rule.own", $"Rule {name} is built in and cannot be deleted.", "Disable it instead.")
            : throw Missing("alert-rule", name), by.Did($"removed alert rule {name}"), cancellationToken);

    /// <summary>Sets a channel.</summary>
    /// <exception cref="HoldfastException">Codes <c>channel.invalid</c>, <c>channel.changed</c>.</exception>
    public async Task PutChannelAsync(string name, AlertChannel channel, Person by, CancellationToken cancellationToken)
    {
        RequireName(name, channel.Name);
        Require(AlertValidator.Validate(channel), "channel.invalid");
        var next = await secrets.SealAsync(channel with { Revision = null, IsDefault = null, Problem = null }, cancellationToken);
        var created = next.SecretId == channel.SecretId ? null : next.SecretId;
        AlertChannel? present = null;
        try
        {
            await ChangeChannelsAsync(channels =>
            {
                present = channels.FirstOrDefault(other => other.Name == name);
                Revisions.Require(channel.Revision, present, next, AlertApiJson.Default.AlertChannel, "channel.changed", $"channel {name}");
                if (created is null) ChannelSecrets.RequireReusable(present, next);
                // An edited channel keeps its position, because the first one is the default.
                return present is null ? channels.Add(next) : [.. channels.Select(other => other.Name == name ? next : other)];
            }, by.Did($"set channel {name}"), cancellationToken);
        }
        catch (HoldfastException refused) when (refused.Code == "channel.changed")
        {
            await secrets.DeleteAsync(created, cancellationToken); // After any other error, the channel may have been saved.
            throw;
        }

        if (present?.SecretId != next.SecretId) await secrets.DeleteAsync(present?.SecretId, cancellationToken);
    }

    /// <summary>Removes a channel and its secret.</summary>
    /// <exception cref="HoldfastException">Code <c>channel.not-found</c>.</exception>
    public async Task RemoveChannelAsync(string name, Person by, CancellationToken cancellationToken)
    {
        AlertChannel? present = null;
        await ChangeChannelsAsync(channels => channels.Remove(present = channels.FirstOrDefault(channel => channel.Name == name) ?? throw Missing("channel", name)), by.Did($"removed channel {name}"), cancellationToken);
        await secrets.DeleteAsync(present?.SecretId, cancellationToken);
    }

    /// <summary>Mutes something for a time.</summary>
    /// <exception cref="HoldfastException">Code <c>mute.invalid</c>.</exception>
    public async Task<AlertMute> MuteAsync(AlertMute asked, Person by, CancellationToken cancellationToken)
    {
        var mute = asked with { Id = Guid.NewGuid().ToString("N")[..12], By = by.Name };
        Require(AlertValidator.Validate(mute, time.GetUtcNow()), "mute.invalid");
        await ChangeMutesAsync(mutes => [.. mutes, mute], by.Did($"muted {mute.Subject} until {mute.Until:O}"), cancellationToken);
        return mute;
    }

    /// <summary>Ends a mute.</summary>
    /// <exception cref="HoldfastException">Code <c>mute.not-found</c>.</exception>
    public Task UnmuteAsync(string id, Person by, CancellationToken cancellationToken) =>
        ChangeMutesAsync(mutes => mutes.Any(mute => mute.Id == id) ? mutes.RemoveAll(mute => mute.Id == id) : throw Missing("mute", id), by.Did($"ended mute {id}"), cancellationToken);

    private static void RequireName(string name, string said)
    {
        EntityName.Require(name, "name");
        if (said != name) throw new HoldfastException(ErrorKind.Invalid, "request.invalid", $"name: '{said}' does not match '{name}' in the URL.", "Nothing was changed.");
    }

    private static void Require(ImmutableArray<PolicyProblem> problems, string code)
    {
        if (!problems.IsEmpty) throw new HoldfastException(ErrorKind.Invalid, code, string.Join('\n', problems.Select(problem => problem.ToString())), "Nothing was changed.",
            details: new(InvalidKeys: [.. problems.Select(one => new InvalidKey(one.Field, one.Message))]));
    }

    internal static HoldfastException Missing(string kind, string name) => new(ErrorKind.NotFound, $"{kind}.not-found", $"The {kind.Replace('-', ' ')} {name} does not exist.", "Check the name against the current list; another user may have deleted it.");

    private Task ChangeRulesAsync(Func<ImmutableArray<AlertRule>, ImmutableArray<AlertRule>> change, DocumentAudit audit, CancellationToken cancellationToken) =>
        documents.ChangeAsync(RulesDocument, AlertJson.Default.AlertRules, record => new AlertRules(change(record?.Rules ?? [])), audit, cancellationToken);

    private Task ChangeChannelsAsync(Func<ImmutableArray<AlertChannel>, ImmutableArray<AlertChannel>> change, DocumentAudit audit, CancellationToken cancellationToken) =>
        documents.ChangeAsync(ChannelsDocument, AlertJson.Default.AlertChannels, record => new AlertChannels(change(record?.Channels ?? [])), audit, cancellationToken);

    private Task ChangeMutesAsync(Func<ImmutableArray<AlertMute>, ImmutableArray<AlertMute>> change, DocumentAudit audit, CancellationToken cancellationToken) =>
        documents.ChangeAsync(MutesDocument, AlertJson.Default.AlertMutes, record => new AlertMutes(change([.. (record?.Mutes ?? []).Where(mute => mute.Until > time.GetUtcNow())])), audit, cancellationToken);
}

/// <summary>Document <c>alert-rules</c>.</summary>
public sealed record AlertRules(ImmutableArray<AlertRule> Rules);

/// <summary>Document <c>alert-channels</c>.</summary>
public sealed record AlertChannels(ImmutableArray<AlertChannel> Channels);

/// <summary>Document <c>alert-mutes</c>.</summary>
public sealed record AlertMutes(ImmutableArray<AlertMute> Mutes);
