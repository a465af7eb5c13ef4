using System.Text.RegularExpressions;
using Holdfast.Cli.Tests.Reference;

namespace Holdfast.Cli.Tests.Compatibility.Snapshots;

/// <summary>The environment variables that the product reads, or sets for the programs that it starts.</summary>
internal static partial class EnvironmentInterface
{
    public static IEnumerable<InterfaceEntry> Describe(Manual? manual)
    {
        var variables = ProductSource
            .Files.SelectMany(text => StandardVariable().Matches(text))
            .Select(match => match.Value)
            .Concat(ProductSource.EnvironmentVariables());
        return [new("environment", manual?.Shown(variables) ?? variables)];
    }

    [GeneratedRegex("(?<=\")((XDG|OTEL|OCF)_[A-Z_]+|NO_COLOR|TERM|TMPDIR|TRACEPARENT)(?=[\"={])")]
    private static partial Regex StandardVariable();
}
