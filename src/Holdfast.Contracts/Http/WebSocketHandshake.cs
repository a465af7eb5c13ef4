using System.Security.Cryptography;

namespace Holdfast.Contracts.Http;

public static class WebSocketHandshake
{
    public const string Protocol = "websocket";
    private const int KeyBytes = 16;

    /// <summary>Makes a request a handshake. It keeps the key and version that it has.</summary>
    public static void AddTo(HttpRequestMessage request)
    {
        request.Method = HttpMethod.Get;
        Add("Connection", "Upgrade");
        Add("Upgrade", Protocol);
        Add("Sec-WebSocket-Version", "13");
        Add("Sec-WebSocket-Key", Convert.ToBase64String(RandomNumberGenerator.GetBytes(KeyBytes)));

        void Add(string name, string value)
        {
            if (!request.Headers.NonValidated.Contains(name))
                request.Headers.TryAddWithoutValidation(name, value);
        }
    }
}
