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

// Keep the key as long as the service runs. The library for tokens caches it.
var key = await app.Services.GetRequiredService<HsmKeyStore>().GetOrCreateECDsaAsync("tokens", ECCurve.NamedCurves.nistP256);
var signing = new SigningCredentials(new ECDsaSecurityKey(key), SecurityAlgorithms.EcdsaSha256);

app.MapHealthChecks("/health");
app.MapGet("/public-key", key.ExportSubjectPublicKeyInfoPem);

// A real service checks the customer's password here.
app.MapPost("/login/{name}", (HttpContext http, string name) => http.SignInAsync(new(new ClaimsIdentity([new(ClaimTypes.Name, name)], "example"))));

// CreateToken signs synchronously, and blocks its thread until an HSM answers.
app.MapGet("/token", (ClaimsPrincipal customer) =>
        new JsonWebTokenHandler().CreateToken(
            new SecurityTokenDescriptor { Subject = new([new("sub", customer.Identity!.Name!)]), SigningCredentials = signing }
        )
    )
    .RequireAuthorization();

app.Run();
