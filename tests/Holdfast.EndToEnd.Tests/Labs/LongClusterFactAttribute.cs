using Xunit;

namespace Holdfast.EndToEnd.Tests.Labs;

/// <summary>A cluster test that only <c>./test --long</c> runs.</summary>
public sealed class LongClusterFactAttribute : FactAttribute
{
    public LongClusterFactAttribute() => Skip = IsLong ? ClusterFactAttribute.Problem : "Runs with ./test --long.";

    public static bool IsLong => Environment.GetEnvironmentVariable("HOLDFAST_LONG") == "1";
}
