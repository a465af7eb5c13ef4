using System.Reflection;
using Xunit.Sdk;

namespace Holdfast.Testing;

/// <summary>A row of a theory that is skipped without root.</summary>
[AttributeUsage(AttributeTargets.Method, AllowMultiple = true)]
public sealed class RootDataAttribute : DataAttribute
{
    private readonly object[] _values;

    public RootDataAttribute(params object[] values) => (_values, Skip) = (values, RootFactAttribute.Problem);

    public override IEnumerable<object[]> GetData(MethodInfo testMethod) => [_values];
}
