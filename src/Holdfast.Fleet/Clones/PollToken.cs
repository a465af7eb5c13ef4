using System.Globalization;
using System.Security.Cryptography;

namespace Holdfast.Fleet.Clones;

/// <summary>A value that the server sends with each response to a poll, and gets back with the next poll.</summary>
/// <param name="Generation">That of the <see cref="MachineIdentity"/> when it was issued.</param>
/// <param name="Chain">Stays the same for as long as the computer returns each token.</param>
internal sealed record PollToken(long Generation, string Chain, long Number)
{
    public const int ChainLength = 12;

    public static PollToken StartChain(long generation) =>
        new(generation, RandomNumberGenerator.GetHexString(ChainLength, lowercase: true), 0);

    /// <summary>A damaged token belongs to no chain, like the <c>none</c> of a first poll.</summary>
    public static PollToken Parse(string text) =>
        text.Split('-') is [var first, { Length: ChainLength } chain, var last]
        && uint.TryParse(first, CultureInfo.InvariantCulture, out var generation)
        && uint.TryParse(last, CultureInfo.InvariantCulture, out var number)
            ? new(generation, chain, number)
            : new(0, "", 0);

    public override string ToString() => $"{Generation}-{Chain}-{Number}";
}
