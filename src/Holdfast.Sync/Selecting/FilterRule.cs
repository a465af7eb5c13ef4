using Holdfast.Sync.Model;
using Holdfast.Vault.Trees;

namespace Holdfast.Sync.Selecting;

/// <summary>Where a rule applies: to what the source sends, to what the destination deletes, or to both.</summary>
[Flags]
public enum RuleSides
{
    Sender = 1,
    Receiver = 2,
    Both = Sender | Receiver,
}

/// <summary>One of rsync's include or exclude rules.</summary>
public sealed class FilterRule
{
    private readonly string _text;
    private readonly WildcardPattern _pattern;
    private readonly bool _isNegated;

    /// <param name="isNegated">Whether it applies to the paths that do not match.</param>
    /// <exception cref="FormatException">The pattern is empty, too long or could never match.</exception>
    internal FilterRule(bool includes, RuleSides sides, bool isNegated, string pattern)
    {
        var bytes = ByteText.Encode(pattern);
        if (bytes.Length is 0 or > SyncPath.MaxLength - 16)
            throw new FormatException("its pattern is empty or too long");
        (Includes, Sides, _isNegated, _text, _pattern) = (includes, sides, isNegated, pattern, new(bytes));
    }

    public bool Includes { get; }

    public RuleSides Sides { get; }

    /// <summary>Gets whether only the last name of a path decides.</summary>
    public bool MatchesNameOnly => _pattern.MatchesNameOnly;

    public bool AppliesTo(SyncPath path, bool isDirectory) => _pattern.Matches(path, isDirectory) != _isNegated;

    /// <summary>The text that <see cref="FilterRuleList.AddRule"/> reads.</summary>
    public override string ToString()
    {
        var side = Sides switch
        {
            RuleSides.Sender => "s",
            RuleSides.Receiver => "r",
            _ => "",
        };
        return $"{(Includes ? '+' : '-')}{side}{(_isNegated ? "!" : "")} {_text}";
    }
}
