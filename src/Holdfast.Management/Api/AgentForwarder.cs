using Holdfast.Contracts;
using Holdfast.Contracts.Http;
using Holdfast.Hosting;
using Holdfast.Management.Link;
using Holdfast.Management.People;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Management.Api;

/// <summary>Serves the contracts that the agent implements by forwarding them to it, on behalf of the caller.</summary>
internal sealed class AgentForwarder(AgentLink agent)
{
    public IEnumerable<Operation> All() =>
        ContractCatalog
            .All.Where(contract => contract.Servers.HasFlag(ApiServers.Rest | ApiServers.NodeSocket))
            .Select(contract => new Operation(contract, (http, by) => ForwardAsync(contract, http, by)));

    private async Task ForwardAsync(Contract contract, HttpContext http, Person by)
    {
        using var request = contract.At(name => NodeApi.Part(http, name)).ToRequest();
        request.RequestUri = new Uri($"{request.RequestUri!.OriginalString}{http.Request.QueryString}");
        request.Headers.TryAddWithoutValidation(CallerText.Header, by.Caller);
        if (http.Request.ContentLength is > 0 || http.Request.Headers.ContainsKey("Transfer-Encoding"))
        {
            request.Content = new StreamContent(http.Request.Body);
            request.Content.Headers.TryAddWithoutValidation(
                "Content-Type",
                http.Request.ContentType ?? "application/json"
            );
        }

        if (contract.IsWebSocket && WebSocketProxy.IsRequested(http))
            WebSocketProxy.ForwardHandshake(http, request);
        using var answer = await agent.ForwardAsync(request, http.RequestAborted);
        if (await WebSocketProxy.TryRelayAsync(http, answer))
            return;
        http.Response.StatusCode = (int)answer.StatusCode;
        http.Response.ContentType = answer.Content.Headers.ContentType?.ToString();
        var body = await answer.Content.ReadAsStreamAsync(http.RequestAborted);
        await Copying.AtOnceAsync(body, http.Response.Body, http.RequestAborted);
    }
}
