using System.Reflection;

namespace Holdfast.Contracts;

/// <summary>Finds every contract: the public static properties of this assembly that return one.</summary>
public static class ContractCatalog
{
    public static IReadOnlyList<Contract> All { get; } =
    [
        .. from type in typeof(Contract).Assembly.GetExportedTypes()
        from property in type.GetProperties(BindingFlags.Public | BindingFlags.Static)
        where property.PropertyType.IsSubclassOf(typeof(Contract))
        select (Contract)property.GetValue(null)!,
    ];
}
