// A service with any number of replicas. They share the folder "keys", and two keys in the HSMs: one signs tokens, and one protects cookies.
using System.Security.Claims;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;
using Strongroom.Client.Keys;

var builder = WebApplication.CreateBuilder(args);
builder.Services.AddStrongroom();
builder.Services.AddDataProtection().SetApplicationName("shop").PersistKeysToFileSystem(new DirectoryInfo("keys")).ProtectKeysWithStrongroom("cookies");
builder.Services.AddHealthChecks().AddStrongroom();
builder.Services.AddAuthentication().AddCookie();
builder.Services.AddAuthorization();
var app = builder.Build();

// The first request gets the key, so the service also starts during an outage. Keep the key from then on, because the JWT library caches it.
var keys = app.Services.GetRequiredService<HsmKeyStore>();
ECDsaSecurityKey? signingKey = null;
async Task<ECDsaSecurityKey> GetKeyAsync() => signingKey ??= new(await keys.GetOrCreateECDsaAsync("tokens", ECCurve.NamedCurves.nistP256));

app.MapHealthChecks("/health");
app.MapGet("/public-key", async () => (await GetKeyAsync()).ECDsa.ExportSubjectPublicKeyInfoPem());

// A real service checks the customer's password here.
app.MapPost("/login/{name}", (HttpContext http, string name) => http.SignInAsync(new(new ClaimsIdentity([new(ClaimTypes.Name, name)], "example"))));

// CreateToken signs synchronously, and blocks its thread until an HSM answers.
app.MapGet("/token", async (ClaimsPrincipal customer) =>
        new JsonWebTokenHandler().CreateToken(
            new SecurityTokenDescriptor
            {
                Subject = new([new("sub", customer.Identity!.Name!)]),
                SigningCredentials = new(await GetKeyAsync(), SecurityAlgorithms.EcdsaSha256),
            }
        )
    )
    .RequireAuthorization();

app.Run();
