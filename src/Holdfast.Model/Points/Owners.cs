namespace Holdfast.Model.Points;

/// <summary>The values of a snapshot's fact <c>hf:owner</c>.</summary>
public static class Owners
{
    /// <param name="id">The policy's first name.</param>
    public static string OfPolicy(string id) => $"policy/{id}";

    public static string OfJob(string name) => $"job/{name}";
}
