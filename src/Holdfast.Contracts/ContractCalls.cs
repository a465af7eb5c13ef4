using System.Text;
using System.Text.Json;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Contracts;

/// <summary>Fills in the parameters of a call: <c>RoleApi.Rehearse.At(role).With("on", node)</c>.</summary>
public static class ContractCalls
{
    /// <summary>Sets the path parameters, in order.</summary>
    public static T At<T>(this T contract, params string[] values)
        where T : Contract
    {
        if (contract.Target.Split('{').Length - 1 != values.Length)
            throw new ArgumentException($"{contract} does not take {values.Length} path parameters.", nameof(values));
        var next = 0;
        return contract.At(_ => values[next++]);
    }

    /// <summary>Sets the path parameters, by name.</summary>
    public static T At<T>(this T contract, Func<string, string> valueOf)
        where T : Contract
    {
        // Without a regular expression, which every one-shot command would have to load.
        var segments = contract.Target.Split('/');
        for (var i = 0; i < segments.Length; i++)
        {
            if (segments[i] is ['{', .. var name, '}'])
                segments[i] = Escape(valueOf(name));
        }
        return contract with { Target = string.Join('/', segments) };
    }

    /// <summary>Adds a query parameter, unless its value is null.</summary>
    public static T With<T>(this T contract, string name, string? value)
        where T : Contract
    {
        if (!contract.Query.Any(parameter => parameter.Name == name))
            throw new ArgumentException($"{contract} has no query parameter {name}.", nameof(name));
        if (value is null)
            return contract;
        var separator = contract.Target.Contains('?', StringComparison.Ordinal) ? '&' : '?';
        return contract with { Target = $"{contract.Target}{separator}{name}={Uri.EscapeDataString(value)}" };
    }

    /// <summary>Adds a boolean query parameter.</summary>
    public static T With<T>(this T contract, string name, bool value)
        where T : Contract => contract.With(name, value ? "true" : "false");

    /// <summary>The request to an agent's socket, which forwards the management service's own operations.</summary>
    public static HttpRequestMessage ToRequest(this Contract call)
    {
        if (call.Target.Contains('{', StringComparison.Ordinal))
            throw new ArgumentException($"Set the path parameters of {call} before the query.", nameof(call));
        var root = call.Servers.HasFlag(ApiServers.NodeSocket) ? "/v1" : ManagementRole.ProxyPath + "/api/v1";
        return new HttpRequestMessage(new HttpMethod(call.Method), new Uri($"http://agent{root}{call.Target}"));
    }

    /// <inheritdoc cref="ToRequest(Contract)"/>
    public static HttpRequestMessage ToRequest<TRequest, TResponse>(
        this Contract<TRequest, TResponse> call,
        TRequest body
    )
    {
        var request = call.ToRequest();
        request.Content = body is string yaml
            ? new StringContent(yaml, Encoding.UTF8, "application/yaml")
            : new ByteArrayContent(JsonSerializer.SerializeToUtf8Bytes(body, ContractJson.Of<TRequest>()))
            {
                Headers = { ContentType = new("application/json") },
            };
        return request;
    }

    // A URL resolves these even when they are escaped, so the request would go to the parent object.
    private static string Escape(string segment) =>
        segment is "." or ".."
            ? throw new HoldfastException(
                ErrorKind.Invalid,
                "name.invalid",
                $"'{segment}' is not a valid name or ID.",
                "Give the object's name."
            )
            : Uri.EscapeDataString(segment);
}
