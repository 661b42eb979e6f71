package aws

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"syscall"

	"github.com/mm2doctor/mm2doctor/internal/limit"
)

const ecsAgent = "169.254.170.2"

// agentAddresses are those of the ECS agent and the EKS Pod Identity agent.
var agentAddresses = []string{ecsAgent, "169.254.170.23", "fd00:ec2::23"}

var errPlainHTTP = errors.New("AWS_CONTAINER_CREDENTIALS_FULL_URI must use https, unless its host is a loopback address or the agent " +
	"of ECS or EKS")

// FromContainer fetches the credentials of an ECS task, or of a pod with EKS Pod Identity, from the agent that the environment names.
func (l CredentialsLoader) FromContainer(ctx context.Context) (Credentials, error) {
	endpoint, err := l.containerURL()
	if err != nil {
		return Credentials{}, err
	}
	token, err := l.containerToken()
	if err != nil {
		return Credentials{}, err
	}
	req := (&http.Request{Method: http.MethodGet, URL: endpoint, Header: http.Header{}}).WithContext(ctx)
	if token != "" {
		req.Header.Set("Authorization", token)
	}
	dialer := new(net.Dialer)
	if endpoint.Scheme == "http" {
		dialer.Control = refuseRemoteAddress
	}
	body, status, err := sendAndReadBody(directClient(dialer), req)
	if err != nil {
		return Credentials{}, fmt.Errorf("container credentials: %w", err)
	}
	if status != http.StatusOK {
		return Credentials{}, fmt.Errorf("the container credentials endpoint %s returned %d; check that the task has a task role, "+
			"or the pod's service account a Pod Identity association", endpoint.Host, status)
	}
	return credentialsFromJSON(body, "the container credentials endpoint")
}

// containerURL returns the URL of the container credentials endpoint. As in the AWS SDK for Java, the relative URI
// takes precedence over the full URI. The URL's path gives access to the credentials, so errors do not show it.
func (l CredentialsLoader) containerURL() (*url.URL, error) {
	text := l.env("AWS_CONTAINER_CREDENTIALS_FULL_URI")
	if path := l.env("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI"); path != "" {
		text = "http://" + ecsAgent + "/" + strings.TrimPrefix(path, "/")
	}
	if text == "" {
		return nil, errors.New("neither AWS_CONTAINER_CREDENTIALS_RELATIVE_URI nor AWS_CONTAINER_CREDENTIALS_FULL_URI is set; " +
			"ECS and EKS Pod Identity set one for a container that has a role")
	}
	u, err := url.Parse(text)
	if err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https" {
		return nil, errors.New("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI or AWS_CONTAINER_CREDENTIALS_FULL_URI is not a valid HTTP address")
	}
	if ip, err := netip.ParseAddr(u.Hostname()); err == nil && u.Scheme == "http" && !allowsPlainHTTP(ip) {
		return nil, errPlainHTTP
	}
	return u, nil
}

// allowsPlainHTTP reports whether credentials may be fetched from ip without TLS. As in the AWS SDKs, that is so only
// for a loopback address or an ECS or EKS agent, so that the token and the credentials do not leave the host
// unencrypted.
func allowsPlainHTTP(ip netip.Addr) bool {
	return ip.IsLoopback() || slices.Contains(agentAddresses, ip.Unmap().String())
}

// refuseRemoteAddress is a net.Dialer.Control function that fails unless allowsPlainHTTP accepts the address that a
// host name has resolved to. It runs before the connection is made.
func refuseRemoteAddress(_, address string, _ syscall.RawConn) error {
	if to, err := netip.ParseAddrPort(address); err != nil || !allowsPlainHTTP(to.Addr()) {
		return errPlainHTTP
	}
	return nil
}

// containerToken reads the token file for every request, because the kubelet replaces it.
func (l CredentialsLoader) containerToken() (string, error) {
	file := l.env("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE")
	if file == "" {
		return l.env("AWS_CONTAINER_AUTHORIZATION_TOKEN"), nil
	}
	token, err := limit.Credentials.ReadFile(file)
	if err != nil {
		return "", fmt.Errorf("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE: %w", err)
	}
	return strings.TrimSpace(string(token)), nil
}
