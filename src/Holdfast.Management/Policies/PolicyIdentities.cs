using Holdfast.Contracts.Policies;

namespace Holdfast.Management.Policies;

/// <summary>A policy's first name stays its ID, and no other policy can take either of its names. Pure.</summary>
internal static class PolicyIdentities
{
    /// <summary>Returns the stored policy that a declared one replaces; null if it is new.</summary>
    public static Policy? FindStored(Policy declared, IEnumerable<Policy> stored) =>
        stored.FirstOrDefault(other =>
            declared.Id is null ? other.Name == declared.Name : other.Identity == declared.Id
        );

    /// <summary>
    /// Gives a declared policy the ID of the one that it replaces, in the form in which it is stored.
    /// </summary>
    public static Policy Resolve(Policy declared, IEnumerable<Policy> stored) =>
        WithId(declared, declared.Id ?? FindStored(declared, stored)?.Id);

    public static Policy Rename(Policy policy, string name) => WithId(policy with { Name = name }, policy.Identity);

    /// <summary>Returns why a declared policy cannot have its name or its ID; null if it can.</summary>
    /// <param name="beside">The other policies of the same file.</param>
    public static PolicyProblem? FindConflict(
        Policy declared,
        IReadOnlyCollection<Policy> stored,
        IEnumerable<Policy> beside
    )
    {
        var replaced = FindStored(declared, stored);
        string[] names = [declared.Name, Resolve(declared, stored).Identity];
        var others = stored.Where(other => !ReferenceEquals(other, replaced)).Concat(beside);
        return others.FirstOrDefault(other => names.Contains(other.Name) || names.Contains(other.Identity)) switch
        {
            null => null,
            var other when other.Name == declared.Name => new(
                "name",
                $"is that of another policy, whose ID is {other.Identity}. Choose another name."
            ),
            var other when other.Identity == declared.Name => new(
                "name",
                $"{declared.Name} is the first name and ID of policy {other.Name}. Choose another name. To change that "
                    + $"policy with a file, write 'name: {other.Name}' and 'id: {other.Identity}'."
            ),
            var other => new("id", $"is taken by policy {other.Name}. Remove it, or choose another one."),
        };
    }

    private static Policy WithId(Policy policy, string? id) => policy with { Id = id == policy.Name ? null : id };
}
