using Holdfast.Cluster;
using Holdfast.Cluster.Naming;
using Holdfast.Contracts.Nodes;
using Holdfast.Management.Hosting;
using Holdfast.Management.Link;
using Holdfast.Management.People;

namespace Holdfast.Management.Jobs;

/// <summary>Begins work that somebody wants once: a job like any other, under the leash, with a row in the ledger and progress that anybody can see. It is deleted a week after (<see cref="JobKeeper"/>).</summary>
internal sealed class JobDesk(AgentLink agent, ClusterFollower follower)
{
    private static readonly TimeSpan Kept = TimeSpan.FromDays(7);

    /// <summary>Makes a job and asks for its run.</summary>
    /// <param name="what">How its name begins.</param>
    /// <param name="node">Where it runs.</param>
    /// <param name="body">What it does: the lines of its declaration that say so.</param>
    /// <returns>The run's id in the history, and the job's name.</returns>
    /// <exception cref="HoldfastException">Code <c>node.not-found</c>, or what the node says of the declaration.</exception>
    public async Task<(string Operation, string Job)> BeginAsync(string what, string node, IEnumerable<string> body, Person by, CancellationToken cancellationToken)
    {
        node = NodeName.Normalize(node);
        if (follower.Status?.Nodes.All(known => known.Name != node) != false) throw new HoldfastException(ErrorKind.NotFound, "node.not-found", $"Node '{node}' does not exist.", "List nodes with GET /api/v1/nodes.");
        var job = $"{what}-{Convert.ToHexStringLower(Guid.NewGuid().ToByteArray())[..10]}";
        string[] declaration = ["kind: Job", $"name: {job}", .. body, $"placement: {{ required: [{Quoted(node)}] }}", $"user: {Quoted(Environment.UserName)}", $"remove-after: {Durations.Format(Kept)}"];
        await agent.SendTextAsync("v1/apply", string.Join('\n', declaration) + "\n", ApiJson.Default.ApplyResponse, by.Caller, cancellationToken);
        var run = await agent.SendAsync(HttpMethod.Post, $"v1/jobs/{job}/run", new JobPauseRequest(null), ApiJson.Default.JobPauseRequest, ApiJson.Default.JobRunAnswer, by.Caller, cancellationToken);
        return ($"{job}:{run.Run}", job);
    }

    /// <summary>The lines of a job that runs one of the product's own commands.</summary>
    public static IEnumerable<string> Command(IEnumerable<string> arguments) => ["run: command", $"command: [{string.Join(", ", arguments.Prepend("holdfast").Select(Quoted))}]"];

    /// <summary>A text as YAML has it, whatever is in it.</summary>
    public static string Quoted(string text) => $"\"{string.Concat(text.Select(Escaped))}\"";

    // YAML folds an unescaped line break of any kind into a space, which would name another file.
    private static string Escaped(char character) => character switch
    {
        '\\' or '"' => $"\\{character}",
        '\n' => "\\n",
        < ' ' or (>= '\u007f' and <= '\u009f') or '\u2028' or '\u2029' or '\ufeff' => $"\\u{(int)character:x4}",
        _ => character.ToString(),
    };
}
