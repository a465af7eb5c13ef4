using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Cluster;

namespace Holdfast.Contracts;

/// <summary>
/// Tells apart the states of what is set whole: of two people who change the same thing the second would undo what the first did, and nobody would be told. Whoever reads it gets its revision, and
/// sends it back with the change; whoever sends none changes it whatever it is.
/// </summary>
public static class Revisions
{
    /// <summary>What is sent for what must not be there yet.</summary>
    public const string None = "none";

    /// <summary>The revision of a state; it must not be part of it itself.</summary>
    /// <param name="state">The state; null when there is none.</param>
    public static string Of<T>(T? state, JsonTypeInfo<T> type)
        where T : class => state is null ? None : Convert.ToHexStringLower(SHA256.HashData(JsonSerializer.SerializeToUtf8Bytes(state, type)))[..16];

    /// <summary>Refuses a change of what is not as it was read. Who asks for what is there already takes nothing from anybody: a request that is repeated because its answer was lost succeeds.</summary>
    /// <param name="read">The revision that the change was made of; null for whatever is there.</param>
    /// <param name="present">What is there; null for nothing.</param>
    /// <param name="asked">What shall be there.</param>
    /// <param name="code">The error's code.</param>
    /// <param name="thing">What it is, such as <c>policy gold</c>.</param>
    /// <exception cref="HoldfastException">It was changed, removed or made meanwhile.</exception>
    public static void Require<T>(string? read, T? present, T asked, JsonTypeInfo<T> type, string code, string thing)
        where T : class
    {
        var now = Of(present, type);
        if (read is not null && read != now && now != Of(asked, type)) throw Changed(code, thing, read, now);
    }

    /// <summary>What is said to who made a change of a state that is not there any more.</summary>
    /// <param name="read">The revision of that state.</param>
    /// <param name="now">The one of what is there.</param>
    public static HoldfastException Changed(string code, string thing, string read, string now) => read == None
        ? new(ErrorKind.Conflict, code, $"Cannot create {thing}: the name is already in use.", "Nothing was changed. Choose another name, or edit the existing one.")
        : new(ErrorKind.Conflict, code, $"Another user {(now == None ? "removed" : "changed")} {thing} since you loaded it.", "Nothing was changed. Reload it and repeat your change.");
}
