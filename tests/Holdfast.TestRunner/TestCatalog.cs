using System.Reflection;
using Holdfast.Testing;
using Xunit;

namespace Holdfast.TestRunner;

/// <summary>Finds the tests of built projects, without running any of their code.</summary>
internal static class TestCatalog
{
    private const BindingFlags AnyMethod =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static;

    public static string AssemblyOf(string project) =>
        Path.GetFullPath($"../../../../{project}/bin/Release/net10.0/{project}.dll", AppContext.BaseDirectory);

    public static IEnumerable<TestMethod> Read(string project) =>
        Assembly
            .LoadFrom(AssemblyOf(project))
            .GetExportedTypes()
            .Where(type => !type.IsAbstract || type.IsSealed)
            .SelectMany(type => Read(project, type));

    /// <summary>Lists a class's own and inherited tests.</summary>
    public static IEnumerable<TestMethod> Read(string project, Type type) =>
        from method in type.GetMethods(AnyMethod)
        where method.IsDefined(typeof(FactAttribute))
        select new TestMethod(
            project,
            $"{type.FullName}.{method.Name}",
            Find<TierAttribute>(type, method)?.Name,
            Find<AreaAttribute>(type, method)?.Name
        )
        {
            IsSlow = Find<SlowAttribute>(type, method) is not null,
            IsSmoke = Find<SmokeAttribute>(type, method) is not null,
            NeedsRoot = method.IsDefined(typeof(RootFactAttribute)) || method.IsDefined(typeof(RootTheoryAttribute)),
        };

    private static T? Find<T>(Type type, MethodInfo method)
        where T : Attribute => method.GetCustomAttribute<T>() ?? type.GetCustomAttribute<T>();
}
