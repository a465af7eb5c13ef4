using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Holdfast.Agent.Local;
using Holdfast.Agent.Trust;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Doors;

/// <summary>The alert settings as this node last saw them in the store. Reading them needs no store.</summary>
internal sealed class CachedAlertSettings(LocalNode local)
{
    /// <summary>The prefix of the management service's secrets. It keeps the cluster's other secrets out of reach.</summary>
    public const string SecretPrefix = "management.";

    /// <summary>Returns the management service's alert documents, by name.</summary>
    public Dictionary<string, JsonElement> Documents() =>
        NamesOf(RegistryKeys.Management)
            .ToDictionary(name => name, name => JsonElement.Parse(Find(RegistryKeys.Management + name)!.Value.Span));

    /// <summary>Returns the channel secrets that this node can decrypt, by name.</summary>
    public Dictionary<string, string?> Secrets() =>
        NamesOf(RegistryKeys.Secrets + SecretPrefix)
            .ToDictionary(name => name, name => FindSecret(SecretPrefix + name));

    /// <summary>Decrypts a channel's secret; null if it is not cached, or this node lacks the current cluster key.</summary>
    public string? FindSecret(string name)
    {
        if (Find(RegistryKeys.Secrets + name) is not { } record)
            return null;
        try
        {
            var secret = RegistryJson.Decode(record, RegistryJson.Default.SealedSecret);
            return Encoding.UTF8.GetString(NodeKeys.Open(local.SealingKey, secret, name));
        }
        catch (Exception error) when (error is CryptographicException or JsonException)
        {
            return null;
        }
    }

    private IEnumerable<string> NamesOf(string prefix) =>
        from key in local.Feed.Current?.View.AlertSettings.Keys ?? []
        where key.StartsWith(prefix, StringComparison.Ordinal)
        select key[prefix.Length..];

    private ReadOnlyMemory<byte>? Find(string key) =>
        local.Feed.Current?.View.AlertSettings.TryGetValue(key, out var value) == true
            ? value.AsMemory()
            : default(ReadOnlyMemory<byte>?);
}
